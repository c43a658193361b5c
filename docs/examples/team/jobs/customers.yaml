apiVersion: waterwheel.dev/v1
kind: Job
metadata:
  name: customers
  labels: {team: shop}
spec:
  cluster: dev-1
  flinkVersion: "2.3"
  connectors: [kafka]
  env: [{name: STAGE, value: dev}]
  jar:
    libraries: [{file: lib/functions.jar}]
  sqlFiles: [../tables/orders.sql, ../tables/outputs.sql, ../tables/functions.sql]
  sql: |
    INSERT INTO customers SELECT order_id, mask_email(customer.email) FROM orders;
