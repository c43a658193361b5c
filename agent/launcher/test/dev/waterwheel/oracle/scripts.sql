-- The scripts that the oracle mutates. Each has a heading "-- # NAME".
-- {A|B} is A or B by chance. A script also gets the shared tables and views that it names; of several with one name, any.
-- Write keywords in upper case and names in lower case, and give no column the name of a table or view.
-- A result must not depend on the order in which the rows of two inputs arrive. Input.java has the fields of the records.

-- # options
-- A mutation can add these, or give an option one of these values.
'table-name' = 'other' 'table-name' = 'archive'
'input' = 'APPENDED' 'input' = 'CHANGELOG' 'input' = 'UPSERTS'
'format' = 'json' 'format' = 'csv' 'format' = 'avro'
'key.format' = 'json' 'key.format' = 'csv'
'value.format' = 'json' 'value.format' = 'avro'
'scan.fetch-size' = '10' 'scan.fetch-size' = '500'
'lookup.cache' = 'NONE' 'lookup.cache' = 'PARTIAL'
'password' = 'new'
-- No rule knows this one, and it changes the data.
'shard' = '2' 'shard' = '3'

-- # shared
CREATE TABLE orders (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'orders', 'input' = 'APPENDED', 'format' = '{json|json|csv|avro}');
CREATE TABLE orders (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'orders', 'input' = '{CHANGELOG|UPSERTS}', 'format' = '{json|json|csv|avro}');
CREATE TABLE refunds (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'refunds', 'input' = 'APPENDED', 'format' = '{json|json|csv|avro}');
CREATE TABLE refunds (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'refunds', 'input' = '{CHANGELOG|UPSERTS}', 'format' = '{json|json|csv|avro}');
CREATE TABLE events (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT, seconds BIGINT, p AS PROCTIME(),
  ts AS TO_TIMESTAMP_LTZ(seconds, 0), WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'events', 'input' = 'APPENDED', 'format' = '{json|json|csv|avro}');
CREATE TABLE replies (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT, seconds BIGINT, p AS PROCTIME(),
  ts AS TO_TIMESTAMP_LTZ(seconds, 0), WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'replies', 'input' = 'APPENDED', 'format' = '{json|json|csv|avro}');
CREATE TABLE visits (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT, seconds BIGINT, p AS PROCTIME(),
  ts AS TO_TIMESTAMP_LTZ(seconds, 0), WATERMARK FOR ts AS ts - INTERVAL '{10|50}' MINUTE)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'late_visits', 'input' = 'APPENDED', 'format' = '{json|json|csv|avro}');
CREATE TABLE shops (shop BIGINT, status BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle', 'table-name' = 'shops', 'lookup.cache' = 'NONE');
CREATE VIEW sales AS SELECT *, CAST(1 AS BIGINT) AS tag FROM orders {|WHERE firm = 1|WHERE firm = CAST(2 AS BIGINT)|WHERE status IN (1, 2)|WHERE status <> 1
  |WHERE cents > 10|WHERE MOD(id, 2) = 0|WHERE firm = 1 AND cents < 30|WHERE firm BETWEEN 2 AND 2|WHERE firm = 2 OR status = 3};
CREATE VIEW credits AS SELECT * FROM refunds {|WHERE cents > 5|WHERE firm = 1};
CREATE VIEW timed AS SELECT * FROM events {|WHERE firm = 1|WHERE status IN (1, 2)|WHERE cents > 10};

-- # sums
CREATE TABLE results (shop BIGINT, n BIGINT, total BIGINT{|, PRIMARY KEY (shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, COUNT(*), SUM(cents) FROM sales GROUP BY shop;

-- # copy
CREATE TABLE results (id BIGINT, firm BIGINT, cents BIGINT{|, PRIMARY KEY (id) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT id, firm, cents FROM sales;

-- # join
CREATE TABLE results (id BIGINT, partner BIGINT, firm BIGINT, cents BIGINT{|, PRIMARY KEY (id, partner) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT l.id, r.id, l.firm, r.cents FROM sales l JOIN credits r ON l.firm = r.firm AND l.shop = r.shop {|WHERE
  l.firm = 1|WHERE l.cents > 10|WHERE l.status = 1 AND r.cents < 30};

-- # days
CREATE TABLE results (starts BIGINT, n BIGINT, total BIGINT{|, PRIMARY KEY (starts) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT TIMESTAMPDIFF(SECOND, TIMESTAMP '2026-01-01 00:00:00', window_start), COUNT(*), SUM(cents) FROM
  TABLE(TUMBLE(TABLE timed, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY window_start, window_end;

-- # top-N
CREATE TABLE results (shop BIGINT, n BIGINT, id BIGINT, cents BIGINT{|, PRIMARY KEY (shop, n) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, n, id, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY shop ORDER BY cents DESC, id ASC) AS
  n FROM sales) WHERE n <= 3;

-- # two keys
CREATE TABLE results (firm BIGINT, shop BIGINT, n BIGINT, largest BIGINT{|, PRIMARY KEY (firm, shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT firm, shop, COUNT(*), MAX(cents) FROM orders {|WHERE firm = 1|WHERE cents > 10} GROUP BY firm, shop;

-- # one filtered key
CREATE TABLE results (firm BIGINT, n BIGINT, total BIGINT{|, PRIMARY KEY (firm) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT firm, COUNT(DISTINCT shop), SUM(cents) FROM sales GROUP BY firm;

-- # hidden key
CREATE TABLE results (shop BIGINT, n BIGINT, largest BIGINT{|, PRIMARY KEY (shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, COUNT(*), MAX(n) FROM (SELECT firm, shop, SUM(cents) AS n FROM sales GROUP BY firm, shop) {|WHERE
  n > 90|WHERE shop < 3} GROUP BY shop;

-- # constant key
CREATE TABLE results (tag BIGINT, shop BIGINT, total BIGINT{|, PRIMARY KEY (tag, shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT tag, shop, SUM(cents) FROM sales GROUP BY tag, shop;

-- # computed key
CREATE TABLE results (odd BIGINT, shop BIGINT, total BIGINT{|, PRIMARY KEY (odd, shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT odd, shop, SUM(cents) FROM (SELECT MOD(id, 2) AS odd, shop, cents FROM sales) GROUP BY odd, shop;

-- # tested key
CREATE TABLE results (costly BIGINT, shop BIGINT, n BIGINT{|, PRIMARY KEY (costly, shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT costly, shop, COUNT(*) FROM (SELECT CASE WHEN cents > 20 THEN 1 ELSE 0 END AS costly, shop FROM sales)
  GROUP BY costly, shop;

-- # tested sum
CREATE TABLE results (shop BIGINT, total BIGINT, n BIGINT{|, PRIMARY KEY (shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, SUM(CASE WHEN firm = 1 THEN cents ELSE 0 END), SUM(status) FROM sales GROUP BY shop;

-- # union
CREATE TABLE results (shop BIGINT, n BIGINT, total BIGINT{|, PRIMARY KEY (shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, COUNT(*), SUM(cents) FROM (SELECT firm, shop, cents FROM sales UNION ALL SELECT firm, shop, cents
  FROM credits) GROUP BY shop;

-- # grouping sets
CREATE TABLE results (firm BIGINT, shop BIGINT, total BIGINT)
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT firm, shop, SUM(cents) FROM sales GROUP BY GROUPING SETS ((firm, shop), (shop));

-- # joined sums
CREATE TABLE results (shop BIGINT, n BIGINT, total BIGINT{|, PRIMARY KEY (shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT l.shop, COUNT(*), SUM(r.cents) FROM sales l JOIN credits r ON l.firm = r.firm AND l.status = r.status
  {|WHERE l.firm = 1|WHERE l.cents > 10|WHERE l.status = 1 AND r.cents < 30} GROUP BY l.shop;

-- # distinct
CREATE TABLE results (firm BIGINT, shop BIGINT, status BIGINT{|, PRIMARY KEY (firm, shop, status) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT DISTINCT firm, shop, status FROM sales;

-- # join by a hidden key
CREATE TABLE results (id BIGINT, partner BIGINT, cents BIGINT{|, PRIMARY KEY (id, partner) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT l.id, r.id, r.cents FROM sales l, credits r WHERE l.firm = r.firm AND l.shop = r.shop {|AND l.firm =
  1|AND l.cents > 10};

-- # join with a test
CREATE TABLE results (id BIGINT, partner BIGINT, tag BIGINT, costly BIGINT{|, PRIMARY KEY (id, partner) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT l.id, r.id, l.tag, CASE WHEN l.cents > 20 THEN 1 ELSE 0 END FROM sales l JOIN credits r ON l.shop =
  r.shop AND l.status = r.status {|WHERE l.firm = 1|WHERE l.cents > 10|WHERE l.status = 1 AND r.cents < 30};

-- # left join
CREATE TABLE results (id BIGINT, partner BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT l.id, r.id, l.cents FROM sales l LEFT JOIN credits r ON l.firm = r.firm AND l.cents = r.cents;

-- # full join
CREATE TABLE results (id BIGINT, partner BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT COALESCE(l.id, 0), r.id, COALESCE(l.cents, 0) FROM sales l FULL JOIN credits r ON l.firm = r.firm AND
  l.cents = r.cents;

-- # semi join
CREATE TABLE results (id BIGINT, cents BIGINT{|, PRIMARY KEY (id) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT l.id, l.cents FROM sales l WHERE l.cents IN (SELECT r.cents FROM credits r WHERE r.firm = l.firm);

-- # anti join
CREATE TABLE results (id BIGINT, cents BIGINT{|, PRIMARY KEY (id) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT l.id, l.cents FROM sales l WHERE NOT EXISTS (SELECT 1 FROM credits r WHERE r.firm = l.firm AND r.cents
  = l.cents);

-- # top-N by two keys
CREATE TABLE results (shop BIGINT, id BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, id, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm, shop ORDER BY cents DESC, id ASC)
  AS n FROM sales) WHERE n <= 2;

-- # last row
CREATE TABLE results (firm BIGINT, shop BIGINT, id BIGINT, cents BIGINT{|, PRIMARY KEY (firm, shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT firm, shop, id, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm, shop ORDER BY ts DESC) AS n
  FROM timed) WHERE n = 1;

-- # first row
CREATE TABLE results (id BIGINT, firm BIGINT, cents BIGINT{|, PRIMARY KEY (id) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT id, firm, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm, shop, status ORDER BY p ASC) AS n
  FROM timed) WHERE n = 1;

-- # day as a key
CREATE TABLE results (starts BIGINT, total BIGINT{|, PRIMARY KEY (starts) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT starts, SUM(cents) FROM (SELECT EXTRACT(DAY FROM CAST(ts AS TIMESTAMP(3))) AS starts, cents FROM timed)
  GROUP BY starts;

-- # hopping window
CREATE TABLE results (firm BIGINT, shop BIGINT, starts BIGINT, total BIGINT{|, PRIMARY KEY (firm, shop, starts) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT firm, shop, TIMESTAMPDIFF(SECOND, TIMESTAMP '2026-01-01 00:00:00', window_start), SUM(cents) FROM
  TABLE(HOP(TABLE timed, DESCRIPTOR(ts), INTERVAL '6' HOUR, INTERVAL '12' HOUR)) GROUP BY firm, shop, window_start, window_end;

-- # top-N of a window
CREATE TABLE results (id BIGINT, firm BIGINT, n BIGINT, cents BIGINT{|, PRIMARY KEY (id) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT id, firm, n, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end, firm
  ORDER BY cents DESC, id ASC) AS n FROM TABLE(TUMBLE(TABLE timed, DESCRIPTOR(ts), INTERVAL '1' DAY))) WHERE n <= 2;

-- # interval join
CREATE TABLE results (id BIGINT, partner BIGINT, firm BIGINT, cents BIGINT{|, PRIMARY KEY (id, partner) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT l.id, r.id, l.firm, r.cents FROM timed l, replies r WHERE l.firm = r.firm AND l.shop = r.shop {|AND
  l.firm = 1|AND l.cents > 10} AND l.ts BETWEEN r.ts - INTERVAL '6' HOUR AND r.ts + INTERVAL '6' HOUR;

-- # running sum
CREATE TABLE results (id BIGINT, total BIGINT{|, PRIMARY KEY (id) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT id, SUM(cents) OVER (PARTITION BY firm, shop ORDER BY ts) FROM timed;

-- # running sum by arrival
CREATE TABLE results (id BIGINT, total BIGINT{|, PRIMARY KEY (id) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT id, SUM(cents) OVER (PARTITION BY shop ORDER BY p) FROM timed;

-- # self-join
CREATE TABLE actions (id BIGINT, shop BIGINT, status BIGINT)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'actions', 'input' = '{APPENDED|APPENDED|CHANGELOG}', 'format' = 'json');
CREATE VIEW clicks AS SELECT id, shop FROM actions WHERE status = 1;
CREATE VIEW buys AS SELECT id, shop FROM actions WHERE status = 2;
CREATE TABLE results (click BIGINT, buy BIGINT{|, PRIMARY KEY (click, buy) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT c.id, b.id FROM clicks c JOIN buys b ON c.shop = b.shop;

-- # null keys
CREATE TABLE baskets (id BIGINT, coupon BIGINT)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'baskets', 'input' = '{APPENDED|CHANGELOG|CHANGELOG}', 'format' = 'json');
CREATE TABLE vouchers (coupon BIGINT, shop BIGINT)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'vouchers', 'input' = '{APPENDED|CHANGELOG}', 'format' = 'json');
CREATE TABLE results (shop BIGINT, n BIGINT)
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT r.shop, COUNT(*) FROM baskets l {JOIN|LEFT JOIN} vouchers r ON l.coupon = r.coupon GROUP BY r.shop;

-- # lookup of appended rows
CREATE TABLE results (status BIGINT, n BIGINT, total BIGINT{|, PRIMARY KEY (status) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT r.status, COUNT(*), SUM(l.cents) FROM timed l JOIN shops FOR SYSTEM_TIME AS OF l.p r ON l.shop = r.shop
  GROUP BY r.status;

-- # lookup without state
CREATE TABLE results (id BIGINT, status BIGINT, cents BIGINT{|, PRIMARY KEY (id) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT l.id, r.status, r.cents FROM timed l {JOIN|LEFT JOIN} shops FOR SYSTEM_TIME AS OF l.p r ON l.shop =
  r.shop;

-- # lookup of changing rows
CREATE TABLE bills (id BIGINT, shop BIGINT, cents BIGINT, p AS PROCTIME())
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'bills', 'input' = 'CHANGELOG', 'format' = 'json');
CREATE TABLE results (status BIGINT, n BIGINT, total BIGINT{|, PRIMARY KEY (status) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT r.status, COUNT(*), SUM(l.cents) FROM bills l JOIN shops FOR SYSTEM_TIME AS OF l.p r ON l.shop = r.shop
  GROUP BY r.status;

-- # signs
CREATE TABLE transfers (shop BIGINT, status BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'transfers', 'input' = '{APPENDED|CHANGELOG}', 'format' = 'json');
CREATE TABLE results (account BIGINT, total BIGINT{|, PRIMARY KEY (account) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT account, SUM(cents) FROM (SELECT shop AS account, cents AS cents FROM transfers UNION ALL SELECT status
  AS account, -cents AS cents FROM transfers) GROUP BY account;

-- # filtered branches
CREATE TABLE results (shop BIGINT, total BIGINT{|, PRIMARY KEY (shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, SUM(cents) FROM (SELECT shop, cents FROM orders WHERE status = 1 UNION ALL SELECT shop, 2 * cents
  AS cents FROM orders WHERE status = 2) GROUP BY shop;

-- # having on a key
CREATE TABLE results (shop BIGINT, total BIGINT{|, PRIMARY KEY (shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, SUM(cents) FROM orders GROUP BY shop HAVING {shop IN (1, 2)|shop < 3};

-- # having on a total
CREATE TABLE results (shop BIGINT, total BIGINT{|, PRIMARY KEY (shop) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT shop, SUM(cents) FROM sales GROUP BY shop HAVING {SUM(cents) > 90|COUNT(*) < 8};

-- # late rows, grouped window
CREATE TABLE results (starts BIGINT, n BIGINT)
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT TIMESTAMPDIFF(SECOND, TIMESTAMP '2026-01-01 00:00:00', TUMBLE_START(ts, INTERVAL '1' HOUR)), COUNT(*)
  FROM visits GROUP BY TUMBLE(ts, INTERVAL '1' HOUR);

-- # late rows, window table
CREATE TABLE results (starts BIGINT, firm BIGINT, n BIGINT{|, PRIMARY KEY (starts, firm) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT TIMESTAMPDIFF(SECOND, TIMESTAMP '2026-01-01 00:00:00', window_start), firm, COUNT(*) FROM
  TABLE(TUMBLE(TABLE visits, DESCRIPTOR(ts), INTERVAL '2' HOUR)) {|WHERE cents > 10} GROUP BY firm, window_start, window_end
  {|HAVING COUNT(*) > 1};

-- # totals of windows
CREATE TABLE results (firm BIGINT, total BIGINT{|, PRIMARY KEY (firm) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT firm, SUM(n) FROM (SELECT firm, COUNT(*) AS n FROM TABLE(TUMBLE(TABLE visits, DESCRIPTOR(ts), INTERVAL
  '2' HOUR)) GROUP BY firm, window_start, window_end) {|WHERE n > 1} GROUP BY firm;

-- # format json
CREATE TABLE tills (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'tills', 'input' = 'APPENDED', 'format' = 'json');
CREATE TABLE results (firm BIGINT, total BIGINT, PRIMARY KEY (firm) NOT ENFORCED)
  WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
INSERT INTO results SELECT firm, SUM(cents) FROM tills GROUP BY firm;

-- # format csv
CREATE TABLE tills (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'tills', 'input' = 'APPENDED', 'format' = 'csv');
CREATE TABLE results (firm BIGINT, total BIGINT, PRIMARY KEY (firm) NOT ENFORCED)
  WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
INSERT INTO results SELECT firm, SUM(cents) FROM tills GROUP BY firm;

-- # format avro
CREATE TABLE tills (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'tills', 'input' = 'APPENDED', 'format' = 'avro');
CREATE TABLE results (firm BIGINT, total BIGINT, PRIMARY KEY (firm) NOT ENFORCED)
  WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
INSERT INTO results SELECT firm, SUM(cents) FROM tills GROUP BY firm;

-- # routes
CREATE TABLE results (firm BIGINT, shop BIGINT, n BIGINT, PRIMARY KEY (firm, shop) NOT ENFORCED)
  WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
INSERT INTO results SELECT firm, shop, COUNT(*) FROM orders GROUP BY firm, shop;

-- # mirror
CREATE TABLE people (id BIGINT, region STRING, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'people', 'input' = '{CHANGELOG|UPSERTS}', 'format' = 'json');
CREATE TABLE results (id BIGINT, region STRING, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED)
  WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
INSERT INTO results SELECT id, region, cents FROM people;

-- # export with a constant
CREATE TABLE people (id BIGINT, region STRING, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED)
  WITH ('connector' = 'oracle-cdc', 'table-name' = 'people', 'input' = '{CHANGELOG|UPSERTS}', 'format' = 'json');
CREATE TABLE results (region STRING, id BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT 'eu' AS region, id, cents FROM people WHERE region <> 'us';

-- # shared view
CREATE VIEW sums AS SELECT shop, SUM(cents) AS total FROM sales GROUP BY shop;
CREATE TABLE results (shop BIGINT, total BIGINT, PRIMARY KEY (shop) NOT ENFORCED)
  WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
INSERT INTO results SELECT shop, total FROM sums;
CREATE TABLE peaks (odd BIGINT, total BIGINT{|, PRIMARY KEY (odd) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'peaks');
INSERT INTO peaks SELECT MOD(shop, 2), MAX(total) FROM sums GROUP BY MOD(shop, 2);

-- # shared source
CREATE TABLE results (shop BIGINT, total BIGINT, PRIMARY KEY (shop) NOT ENFORCED)
  WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
INSERT INTO results SELECT shop, SUM(cents) FROM orders WHERE status <> 1 GROUP BY shop;
CREATE TABLE copies (id BIGINT, cents BIGINT{|, PRIMARY KEY (id) NOT ENFORCED})
  WITH ('connector' = 'oracle', 'table-name' = 'copies');
INSERT INTO copies SELECT id, cents FROM orders WHERE firm = 1;

-- # separate sources
CREATE TABLE results (shop BIGINT, total BIGINT, PRIMARY KEY (shop) NOT ENFORCED)
  WITH ('connector' = 'oracle', 'table-name' = 'results', 'key.format' = 'json', 'value.format' = 'json');
INSERT INTO results SELECT shop, SUM(cents) FROM orders GROUP BY shop;
CREATE TABLE copies (id BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle', 'table-name' = 'copies');
INSERT INTO copies SELECT id, cents FROM refunds WHERE cents > 10;

-- # one sink of two statements
CREATE TABLE results (id BIGINT, cents BIGINT)
  WITH ('connector' = 'oracle', 'table-name' = 'results');
INSERT INTO results SELECT id, cents FROM orders WHERE firm = 1;
INSERT INTO results SELECT id, -cents FROM refunds;
