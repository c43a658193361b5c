apiVersion: waterwheel.dev/v1
kind: Job
metadata:
  name: nightly
  labels: {team: shop}
spec:
  cluster: dev-1
  flinkVersion: "2.3"
  connectors: [kafka]
  env: [{name: STAGE, value: dev}]
  upgradeMode: stateless
  flinkConfiguration: {execution.runtime-mode: BATCH}
  sqlFiles: [../tables/orders.sql, ../tables/outputs.sql, ../tables/functions.sql]
  sql: |
    INSERT INTO daily
    SELECT customer.country, SUM(total)
    FROM orders /*+ OPTIONS('scan.bounded.mode' = 'latest-offset') */
    GROUP BY customer.country;
