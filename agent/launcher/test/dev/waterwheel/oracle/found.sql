-- Mutants that the check of release 6bb4da7f keeps, and that then write wrong rows. Each heading ends with the seed of the input.
-- A statement with "-" is only in the old script, and one with "+" only in the new one.

-- # the sides of a self-join change places, 90843306
CREATE TABLE actions (id BIGINT, shop BIGINT, status BIGINT) WITH ('connector' = 'oracle-cdc', 'table-name' = 'actions', 'input' = 'APPENDED', 'format' = 'json');
CREATE VIEW clicks AS SELECT id, shop FROM actions WHERE status = 1;
CREATE VIEW buys AS SELECT id, shop FROM actions WHERE status = 2;
CREATE TABLE results (click BIGINT, buy BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
- INSERT INTO results SELECT c.id, b.id FROM clicks c JOIN buys b ON c.shop = b.shop;
+ INSERT INTO results SELECT c.id, b.id FROM buys b JOIN clicks c ON c.shop = b.shop;

-- # a join of changing rows also matches NULL keys, 246448574
CREATE TABLE baskets (id BIGINT, coupon BIGINT) WITH ('connector' = 'oracle-cdc', 'table-name' = 'baskets', 'input' = 'APPENDED', 'format' = 'json');
CREATE TABLE vouchers (coupon BIGINT, shop BIGINT) WITH ('connector' = 'oracle-cdc', 'table-name' = 'vouchers', 'input' = 'APPENDED', 'format' = 'json');
CREATE TABLE results (shop BIGINT, n BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
- INSERT INTO results SELECT r.shop, COUNT(*) FROM baskets l LEFT JOIN vouchers r ON l.coupon = r.coupon GROUP BY r.shop;
+ INSERT INTO results SELECT r.shop, COUNT(*) FROM baskets l LEFT JOIN vouchers r ON l.coupon IS NOT DISTINCT FROM r.coupon GROUP BY r.shop;

-- # another lookup table for changing rows, 958634475
- CREATE TABLE shops (shop BIGINT, status BIGINT, cents BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'shops', 'lookup.cache' = 'NONE');
+ CREATE TABLE shops (shop BIGINT, status BIGINT, cents BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'other', 'lookup.cache' = 'NONE');
CREATE TABLE bills (id BIGINT, shop BIGINT, cents BIGINT, p AS PROCTIME()) WITH ('connector' = 'oracle-cdc', 'table-name' = 'bills', 'input' = 'CHANGELOG', 'format' = 'json');
CREATE TABLE results (status BIGINT, n BIGINT, total BIGINT, PRIMARY KEY (status) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT r.status, COUNT(*), SUM(l.cents) FROM bills l JOIN shops FOR SYSTEM_TIME AS OF l.p r ON l.shop = r.shop GROUP BY r.status;

-- # the accounts change places in the branches of a union, 1014283543
CREATE TABLE transfers (shop BIGINT, status BIGINT, cents BIGINT) WITH ('connector' = 'oracle-cdc', 'table-name' = 'transfers', 'input' = 'APPENDED', 'format' = 'json');
CREATE TABLE results (account BIGINT, total BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
- INSERT INTO results SELECT account, SUM(cents) FROM (SELECT shop AS account, cents AS cents FROM transfers UNION ALL SELECT status AS account, - cents AS cents FROM transfers) GROUP BY account;
+ INSERT INTO results SELECT account, SUM(cents) FROM (SELECT status AS account, cents AS cents FROM transfers UNION ALL SELECT shop AS account, - cents AS cents FROM transfers) GROUP BY account;

-- # an unused column leaves a format that reads by position, 556535236
- CREATE TABLE tills (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT) WITH ('connector' = 'oracle-cdc', 'table-name' = 'tills', 'input' = 'APPENDED', 'format' = 'avro');
+ CREATE TABLE tills (id BIGINT, firm BIGINT, shop BIGINT, cents BIGINT) WITH ('connector' = 'oracle-cdc', 'table-name' = 'tills', 'input' = 'APPENDED', 'format' = 'avro');
CREATE TABLE results (firm BIGINT, total BIGINT, PRIMARY KEY (firm) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
INSERT INTO results SELECT firm, SUM(cents) FROM tills GROUP BY firm;

-- # a wider HAVING on the key, 375468139
CREATE TABLE orders (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT) WITH ('connector' = 'oracle-cdc', 'table-name' = 'orders', 'input' = 'APPENDED', 'format' = 'avro');
CREATE TABLE results (shop BIGINT, total BIGINT, PRIMARY KEY (shop) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'results');
- INSERT INTO results SELECT shop, SUM(cents) FROM orders GROUP BY shop HAVING shop < 3;
+ INSERT INTO results SELECT shop, SUM(cents) FROM orders GROUP BY shop HAVING shop < 4;

-- # a longer delay before a grouped window, 257020294
- CREATE TABLE visits (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT, seconds BIGINT, p AS PROCTIME(), ts AS TO_TIMESTAMP_LTZ(seconds, 0), WATERMARK FOR ts AS ts - INTERVAL '50' MINUTE) WITH ('connector' = 'oracle-cdc', 'table-name' = 'late_visits', 'input' = 'APPENDED', 'format' = 'csv');
+ CREATE TABLE visits (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT, seconds BIGINT, p AS PROCTIME(), ts AS TO_TIMESTAMP_LTZ(seconds, 0), WATERMARK FOR ts AS ts - INTERVAL '50' HOUR) WITH ('connector' = 'oracle-cdc', 'table-name' = 'late_visits', 'input' = 'APPENDED', 'format' = 'csv');
CREATE TABLE results (starts BIGINT, n BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT TIMESTAMPDIFF(SECOND, TIMESTAMP '2026-01-01 00:00:00', TUMBLE_START(ts, INTERVAL '1' HOUR)), COUNT(*) FROM visits GROUP BY TUMBLE(ts, INTERVAL '1' HOUR);

-- # two columns of the key change places, 49658793
CREATE TABLE orders (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'oracle-cdc', 'table-name' = 'orders', 'input' = 'UPSERTS', 'format' = 'json');
CREATE TABLE results (firm BIGINT, shop BIGINT, n BIGINT, PRIMARY KEY (firm, shop) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
- INSERT INTO results SELECT firm, shop, COUNT(*) FROM orders GROUP BY firm, shop;
+ INSERT INTO results SELECT shop, firm, COUNT(*) FROM orders GROUP BY firm, shop;

-- # another name for a column of the key, 772501228
CREATE TABLE orders (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT) WITH ('connector' = 'oracle-cdc', 'table-name' = 'orders', 'input' = 'APPENDED', 'format' = 'avro');
- CREATE TABLE results (firm BIGINT, shop BIGINT, n BIGINT, PRIMARY KEY (firm, shop) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
+ CREATE TABLE results (firm2 BIGINT, shop BIGINT, n BIGINT, PRIMARY KEY (firm2, shop) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
INSERT INTO results SELECT firm, shop, COUNT(*) FROM orders GROUP BY firm, shop;

-- # another constant with the name of a filtered column, 347764006
CREATE TABLE people (id BIGINT, region STRING, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'oracle-cdc', 'table-name' = 'people', 'input' = 'CHANGELOG', 'format' = 'json');
CREATE TABLE results (region STRING, id BIGINT, cents BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'results');
- INSERT INTO results SELECT 'eu' AS region, id, cents FROM people WHERE region <> 'us';
+ INSERT INTO results SELECT 'us' AS region, id, cents FROM people WHERE region <> 'us';
