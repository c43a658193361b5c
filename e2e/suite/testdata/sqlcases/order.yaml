# Queries whose result depends on the order of several inputs.
apiVersion: waterwheel.dev/v1
kind: Job
metadata: {name: order}
spec:
  flinkVersion: "2.3"
  env: [{name: PASSWORD, sealed: database}]
  flinkConfiguration:
    table.exec.mini-batch.enabled: "true"
    table.exec.mini-batch.allow-latency: 5s
    table.exec.mini-batch.size: "1000"
    table.exec.state.ttl: 1ms
    table.local-time-zone: Asia/Tokyo
  sqlFile: order.sql
