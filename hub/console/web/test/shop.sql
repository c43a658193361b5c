CREATE TABLE orders (product INT, cents INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '5' SECOND)
  WITH ('connector' = 'datagen', 'rows-per-second' = '200', 'fields.product.min' = '1', 'fields.product.max' = '500',
    'fields.cents.min' = '100', 'fields.cents.max' = '9999', 'fields.ts.max-past' = '20 s');
CREATE TABLE products (id INT, category INT)
  WITH ('connector' = 'datagen', 'rows-per-second' = '1', 'fields.id.kind' = 'sequence', 'fields.id.start' = '1',
    'fields.id.end' = '100000', 'fields.category.min' = '1', 'fields.category.max' = '12');
CREATE TABLE revenue (category INT, cents BIGINT) WITH ('connector' = 'blackhole');
CREATE TABLE large_orders (product INT, cents INT) WITH ('connector' = 'blackhole');
SET 'table.optimizer.agg-phase-strategy' = 'ONE_PHASE';
CREATE TEMPORARY VIEW sales AS SELECT product, SUM(CAST(cents AS BIGINT)) AS cents
  FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '10' SECOND)) GROUP BY product, window_start, window_end;
INSERT INTO revenue SELECT category, cents FROM sales JOIN products ON product = id;
INSERT INTO large_orders SELECT product, cents FROM orders WHERE cents > 9000;
