# From Kafka to Kafka, exactly once. It needs `waterwheel dev up --kafka`.
# See its output with `waterwheel dev kafka read revenue --follow`.
apiVersion: waterwheel.dev/v1
kind: Job
metadata:
  name: revenue
  labels: {example: kafka}
spec:
  cluster: dev-1
  flinkVersion: "2.3"
  connectors: [kafka]
  checkpointing: {interval: 2s} # rows become visible at each checkpoint
  sql: |
    CREATE TABLE shop (item INT) WITH (
      'connector' = 'datagen', 'rows-per-second' = '2', 'fields.item.min' = '1', 'fields.item.max' = '3');

    CREATE TABLE orders (product STRING, cents BIGINT, seen AS PROCTIME()) WITH (
      'connector' = 'kafka', 'topic' = 'orders', 'format' = 'json',
      'properties.bootstrap.servers' = '$(DEV_KAFKA)',
      'properties.group.id' = 'revenue', 'scan.startup.mode' = 'earliest-offset');

    CREATE TABLE revenue (product STRING, sold BIGINT, cents BIGINT) WITH (
      'connector' = 'kafka', 'topic' = 'revenue', 'format' = 'json',
      'properties.bootstrap.servers' = '$(DEV_KAFKA)',
      'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = 'revenue-$(WATERWHEEL_TERM)-tx',
      'sink.transaction-naming-strategy' = 'POOLING', -- Flink 1.20 does not have it
      'properties.transaction.timeout.ms' = '900000');

    INSERT INTO revenue
    SELECT product, COUNT(*) OVER so_far, SUM(cents) OVER so_far FROM orders
    WINDOW so_far AS (PARTITION BY product ORDER BY seen);

    -- Stands in for an application that sends orders.
    INSERT INTO orders
    SELECT CASE item WHEN 1 THEN 'tea' WHEN 2 THEN 'coffee' ELSE 'cake' END, 150 + 100 * item FROM shop;
