-- Each kind of operator that spec.maxDelay gives other code. The form is that of found.sql.

-- # distinct and filtered totals, 1
CREATE TABLE orders (id BIGINT, firm BIGINT, shop BIGINT, cents BIGINT) WITH ('connector' = 'oracle-cdc', 'table-name' = 'orders', 'input' = 'APPENDED', 'format' = 'json');
CREATE TABLE results (k BIGINT, v BIGINT, w BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, COUNT(DISTINCT cents), AVG(cents) FILTER (WHERE firm = 1) FROM orders GROUP BY shop;

-- # bounds of changing rows, 2
CREATE TABLE orders (id BIGINT, firm BIGINT, shop BIGINT, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'oracle-cdc', 'table-name' = 'orders', 'input' = 'UPSERTS', 'format' = 'json');
CREATE TABLE results (k BIGINT, v BIGINT, w BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, MIN(cents), MAX(cents) FROM orders GROUP BY shop;

-- # distinct totals of upserts, 3
CREATE TABLE orders (id BIGINT, firm BIGINT, shop BIGINT, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'oracle-cdc', 'table-name' = 'orders', 'input' = 'UPSERTS', 'format' = 'json');
CREATE TABLE results (k BIGINT, v BIGINT, w BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, COUNT(DISTINCT cents), SUM(cents) FROM orders GROUP BY shop;

-- # totals of totals, 4
CREATE TABLE orders (id BIGINT, firm BIGINT, shop BIGINT, cents BIGINT) WITH ('connector' = 'oracle-cdc', 'table-name' = 'orders', 'input' = 'APPENDED', 'format' = 'json');
CREATE TABLE results (k BIGINT, v BIGINT, w BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT MOD(n, 3), COUNT(*), MAX(n) FROM (SELECT shop, firm, COUNT(*) AS n FROM orders GROUP BY shop, firm) GROUP BY MOD(n, 3);

-- # totals of a join, 5
CREATE TABLE orders (id BIGINT, firm BIGINT, shop BIGINT, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'oracle-cdc', 'table-name' = 'orders', 'input' = 'UPSERTS', 'format' = 'json');
CREATE TABLE results (k BIGINT, v BIGINT, w BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT l.shop, COUNT(*), SUM(r.cents) FROM orders l LEFT JOIN orders r ON l.cents = r.id GROUP BY l.shop;

-- # totals in one phase, 6
CREATE TABLE orders (id BIGINT, firm BIGINT, shop BIGINT, cents BIGINT) WITH ('connector' = 'oracle-cdc', 'table-name' = 'orders', 'input' = 'APPENDED', 'format' = 'json');
CREATE TABLE results (k BIGINT, v BIGINT, w BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, FIRST_VALUE(cents), LAST_VALUE(cents) FROM orders GROUP BY shop;

-- # totals of the rows that arrived last, 7
CREATE TABLE events (id BIGINT, firm BIGINT, shop BIGINT, cents BIGINT, seconds BIGINT, p AS PROCTIME(), ts AS TO_TIMESTAMP_LTZ(seconds, 0), WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE) WITH ('connector' = 'oracle-cdc', 'table-name' = 'events', 'input' = 'APPENDED', 'format' = 'json');
CREATE TABLE results (k BIGINT, v BIGINT, w BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, COUNT(*), SUM(cents) FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm, cents ORDER BY p DESC) AS n FROM events) WHERE n = 1 GROUP BY shop;
