SET 'table.exec.sink.require-on-conflict' = 'false'; -- Flink 1.20 has no ON CONFLICT
CREATE TABLE orders (
  id INT, customer INT, currency STRING, amount DECIMAL(10, 2), ts TIMESTAMP_LTZ(3) METADATA FROM 'timestamp',
  arrived AS PROCTIME(), WATERMARK FOR ts AS ts
) WITH ('connector' = 'kafka', 'format' = 'json');
CREATE TABLE payments (id INT, ts TIMESTAMP_LTZ(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'kafka', 'format' = 'json');
CREATE TABLE rates (currency STRING PRIMARY KEY NOT ENFORCED, rate DOUBLE, ts TIMESTAMP_LTZ(3), WATERMARK FOR ts AS ts)
  WITH ('connector' = 'upsert-kafka');
CREATE TABLE customers (id INT PRIMARY KEY NOT ENFORCED, name STRING) WITH ('connector' = 'jdbc', 'password' = '$(PASSWORD)');
CREATE TABLE regions (customer INT, region STRING) WITH ('connector' = 'kafka', 'format' = 'debezium-json');

CREATE TABLE by_region (region STRING, total DECIMAL(10, 2)) WITH ('connector' = 'print');
INSERT INTO by_region SELECT region, SUM(amount) FROM orders o LEFT JOIN regions r ON o.customer = r.customer GROUP BY region;

CREATE TABLE paid (id INT, paid_at STRING) WITH ('connector' = 'print');
INSERT INTO paid SELECT o.id, DATE_FORMAT(p.ts, 'HH:mm') FROM orders o LEFT JOIN payments p
  ON o.id = p.id AND p.ts BETWEEN o.ts AND o.ts + INTERVAL '10' MINUTE;

CREATE TABLE priced (id INT, rate DOUBLE, name STRING) WITH ('connector' = 'print');
INSERT INTO priced SELECT o.id, r.rate, c.name FROM orders o
  LEFT JOIN customers FOR SYSTEM_TIME AS OF o.arrived c ON o.customer = c.id
  LEFT JOIN rates FOR SYSTEM_TIME AS OF o.ts r ON o.currency = r.currency;

CREATE VIEW everything AS SELECT id, ts FROM orders UNION ALL SELECT id, ts FROM payments;
CREATE TABLE hourly (hour_start TIMESTAMP(3), ids STRING) WITH ('connector' = 'print');
INSERT INTO hourly SELECT TUMBLE_START(ts, INTERVAL '1' HOUR), LISTAGG(CAST(id AS STRING), ' ')
  FROM everything GROUP BY TUMBLE(ts, INTERVAL '1' HOUR);

CREATE TABLE first_orders (customer INT, id INT) WITH ('connector' = 'print');
INSERT INTO first_orders SELECT customer, id
  FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY customer ORDER BY arrived) AS n FROM orders) WHERE n = 1;

CREATE TABLE status (id INT, status STRING, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'upsert-kafka');
INSERT INTO status SELECT id, 'paid' FROM payments;
INSERT INTO status SELECT id, 'ordered' FROM orders;
