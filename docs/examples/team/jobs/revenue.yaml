apiVersion: waterwheel.dev/v1
kind: Job
metadata:
  name: revenue
  labels: {team: shop}
spec:
  cluster: dev-1
  flinkVersion: "2.3"
  connectors: [kafka]
  env: [{name: STAGE, value: dev}]
  sqlFiles: [../tables/orders.sql, ../tables/outputs.sql, ../tables/functions.sql, revenue.sql]
