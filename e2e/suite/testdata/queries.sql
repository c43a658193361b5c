-- Three scripts in one. {A|B|C} is A at the start, B in an edit that keeps all state, and C in one that would lose state.
CREATE TABLE orders (k INT, a INT, b INT, p AS PROCTIME(), ts AS CAST(CURRENT_TIMESTAMP AS TIMESTAMP(3)), WATERMARK FOR ts AS ts)
  WITH ('connector' = 'datagen', 'rows-per-second' = '{2|4|2}', 'fields.k.min' = '1', 'fields.k.max' = '5');
CREATE TABLE {refunds|returned|refunds} (k INT, a INT, b INT, p AS PROCTIME())
  WITH ('connector' = 'datagen', 'rows-per-second' = '2', 'fields.k.min' = '1', 'fields.k.max' = '5');
CREATE VIEW back AS SELECT * FROM {refunds|returned|refunds};
CREATE TABLE files (k INT, a INT) WITH ('connector' = 'filesystem', 'format' = 'json', 'path' = '$(OUT)/{files|files|elsewhere}');
CREATE TABLE sums (k INT, x BIGINT, y BIGINT) WITH ('connector' = 'blackhole');
CREATE TABLE by_key LIKE sums;
CREATE TABLE computed LIKE sums;
CREATE TABLE counted LIKE sums;
CREATE TABLE big LIKE sums;
CREATE TABLE small LIKE sums;
CREATE TABLE windows LIKE sums;
CREATE TABLE joined LIKE sums;
CREATE TABLE nearby LIKE sums;
CREATE TABLE top_two LIKE sums;
CREATE TABLE latest LIKE sums;
CREATE TABLE so_far LIKE sums;
CREATE TABLE merged LIKE sums;
CREATE TABLE earliest LIKE sums;
CREATE TABLE unnested LIKE sums;
CREATE TABLE removed LIKE sums;
CREATE TABLE added LIKE sums;
{|INSERT INTO added SELECT k, MIN(e), 0 FROM orders, UNNEST(ARRAY[a, 1]) AS t(e) GROUP BY k;|}
INSERT INTO files SELECT k, a FROM orders {|WHERE b > 0|};
INSERT INTO sums SELECT k, {SUM(a), SUM(b)|SUM(a) AS x, SUM(b) + 1|SUM(b), SUM(a)} FROM orders GROUP BY k;
INSERT INTO by_key SELECT {k|k|b}, MAX(a), 0 FROM orders {|WHERE b > 0|} GROUP BY {k|k|b};
INSERT INTO computed SELECT k, SUM(a / {2|2|3}), 0 FROM orders WHERE b > {0|5|0} GROUP BY k;
INSERT INTO counted SELECT 0, COUNT(*), 0 FROM {back|back WHERE a > 0|orders};
INSERT INTO {big|small|big} SELECT k, COUNT({*|*|DISTINCT a}), 0 FROM orders WHERE a {> 9|< 8|> 9} GROUP BY k;
INSERT INTO {small|big|small} SELECT k, COUNT(*), 0 FROM orders WHERE a {< 9|> 8|< 9} GROUP BY k;
INSERT INTO windows SELECT k, SUM(a), COUNT(*) FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '{1|1|2}' HOUR))
  {|WHERE b > 0|} GROUP BY k, window_start, window_end;
INSERT INTO joined SELECT o.k, o.{a|a|b}, r.b FROM orders o JOIN back r ON o.k = r.k WHERE r.a = {1|2|1} {|AND o.a > r.k|};
INSERT INTO nearby SELECT o.k, o.a, r.a FROM orders o, back r
  WHERE o.{k|k|a} = r.k AND o.p BETWEEN r.p - INTERVAL '5' SECOND AND r.p {|AND o.b > 0|};
INSERT INTO top_two SELECT k, a, n
  FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY a {DESC|DESC|ASC}) AS n FROM orders {|WHERE b > 0|}) WHERE n <= 2;
INSERT INTO latest SELECT k, {a|a|b}, 0
  FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY p DESC) AS n FROM back {|WHERE b > 0|}) WHERE n = 1;
INSERT INTO so_far SELECT k, {MAX|MAX|MIN}(a) OVER (PARTITION BY k ORDER BY p), 0 FROM orders {|WHERE b > 0|};
INSERT INTO merged SELECT k, MAX(a), 0
  FROM (SELECT k, a FROM {orders|back|orders} UNION ALL SELECT k, {a|a|b} FROM {back|orders|back}) GROUP BY k;
INSERT INTO earliest SELECT k, a, 0
  FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY {k|k|a} ORDER BY p) AS n FROM back) WHERE n = 1 {|AND b > 0|};
INSERT INTO unnested SELECT k, MAX(e), 0 FROM orders, UNNEST(ARRAY[a, {b|b|k}]) AS t(e) {|WHERE e > 0|} GROUP BY k;
{INSERT INTO removed SELECT k, AVG(a), 0 FROM back GROUP BY k;|INSERT INTO removed SELECT k, AVG(a), 0 FROM back GROUP BY k;|}
