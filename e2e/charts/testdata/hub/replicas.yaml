replicas: 2
database:
  secret: hub-database
  secretKey: uri
  keysSecret: hub-keys
  port: 6432
podDisruptionBudget: {enabled: true}
networkPolicy:
  databaseTo: [{ipBlock: {cidr: 192.0.2.0/24}}]
