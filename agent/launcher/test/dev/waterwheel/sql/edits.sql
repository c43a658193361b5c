-- Edits for RulesTest. {A|B} is A before the edit and B after it. Edit.java has the tables.
-- A heading is "as if: WHAT", "from now on: WHAT", or "refused: WHAT: A PART OF THE REASON".

-- from now on: a filter on appended rows
INSERT INTO by_row SELECT firm, SUM(cents) FROM orders WHERE status {= 'new'|IN ('new', 'held')} GROUP BY firm

-- from now on: a filter on the rows that a join holds
INSERT INTO printed SELECT o.firm, o.cents * {2|3} FROM orders o JOIN refunds r ON o.id = r.id WHERE o.cents > {10|20} AND r.status = '{new|held}'

-- from now on: another constant for a key that the state has
INSERT INTO by_key SELECT firm, SUM(cents) FROM orders WHERE firm = '{mill|forge}' GROUP BY firm

-- from now on: a filter on a computed value
INSERT INTO printed SELECT o.firm, o.id FROM orders o JOIN refunds r ON o.id = r.id WHERE MOD(o.id, {2|3}) = 0

-- from now on: a filter on another field of the same row
CREATE TABLE events (sale ROW<firm STRING, kind INT>, id BIGINT) WITH ('connector' = 'datagen');
INSERT INTO printed SELECT e.sale.firm, r.cents FROM events e JOIN refunds r ON e.id = r.id WHERE e.sale.kind = {1|2}

-- from now on: a filter before a window
INSERT INTO printed SELECT firm, COUNT(*) FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' DAY)) WHERE status = '{new|held}' GROUP BY firm, window_start, window_end

-- from now on: a filter on appended rows that are joined with changing ones
INSERT INTO printed SELECT c.firm, o.cents FROM orders o JOIN changes c ON o.id = c.id WHERE o.cents > {10|20}

-- from now on: a filter after a window
INSERT INTO by_row SELECT firm, COUNT(*) FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY firm, window_start, window_end HAVING COUNT(*) > {1|2}

-- refused: a wider filter over a changelog: the filter on changes "status = 'new'" becomes "status = 'new' OR status = 'held'", but these rows can change
INSERT INTO printed SELECT firm, SUM(cents) FROM changes WHERE status {= 'new'|IN ('new', 'held')} GROUP BY firm

-- refused: a filter on a copy of changing rows: these rows can change
INSERT INTO printed SELECT firm, cents FROM changes WHERE cents > {1|2}

-- refused: a filter on totals: these rows can change
INSERT INTO by_key SELECT firm, SUM(cents) FROM orders GROUP BY firm HAVING SUM(cents) > {1|2}

-- refused: a condition of a join of changing rows: these rows can change
INSERT INTO printed SELECT c.firm, o.cents FROM orders o JOIN changes c ON o.id = c.id AND o.cents {<|>} c.cents

-- refused: another constant for a key of a join: Flink has moved the filter's value
INSERT INTO printed SELECT o.status, r.cents FROM orders o JOIN refunds r ON o.firm = r.firm AND o.id = r.id WHERE o.firm = '{mill|forge}'

-- refused: another constant for a column of the result: Flink has moved the filter's value
INSERT INTO printed SELECT o.firm, r.cents FROM orders o JOIN refunds r ON o.id = r.id WHERE o.firm = '{mill|forge}'

-- refused: a filter that answers a test in the result: Flink has moved the filter's value
INSERT INTO printed SELECT CASE WHEN o.cents > 5 THEN 'large' ELSE 'small' END, r.cents + o.cents FROM orders o JOIN refunds r ON o.id = r.id WHERE o.cents {> 10|< 3}

-- refused: another constant as a key: GROUP BY "'mill'" becomes "'forge'"
INSERT INTO printed SELECT tag, SUM(cents) FROM (SELECT '{mill|forge}' AS tag, id, cents FROM orders) GROUP BY tag, id

-- from now on: a computation after the last aggregation
INSERT INTO by_key SELECT firm, SUM(cents) {|* 2} FROM changes GROUP BY firm;
INSERT INTO printed SELECT firm, COUNT(*) {|+ 1} FROM orders GROUP BY firm

-- refused: another key for rows that a table has: by their new key
INSERT INTO by_key SELECT {firm|UPPER(firm)}, SUM(cents) FROM orders GROUP BY firm

-- refused: another value in a table without a key: the table has no key
INSERT INTO by_row SELECT firm, SUM(cents) {|* 2} FROM orders GROUP BY firm

-- from now on: a new INSERT over appended rows
INSERT INTO printed SELECT firm, cents FROM orders {|; INSERT INTO by_row SELECT firm, COUNT(*) FROM orders GROUP BY firm}

-- as if: a new INSERT over changing rows of a new source
INSERT INTO printed SELECT firm, cents FROM orders {|; INSERT INTO by_row SELECT firm, COUNT(*) FROM stock GROUP BY firm}

-- refused: a new total over upserts that the job reads already: rows that it has never seen
INSERT INTO printed SELECT firm, cents FROM stock {|; INSERT INTO dropped SELECT firm, SUM(cents) FROM stock GROUP BY firm}

-- refused: a new total over old totals: rows that it has never seen
CREATE VIEW sums AS SELECT firm, SUM(cents) AS cents FROM orders GROUP BY firm;
INSERT INTO printed SELECT * FROM sums {|; INSERT INTO dropped SELECT 'all', SUM(cents) FROM sums}

-- refused: a new copy of changing rows into a table without a key: rows that it has never written
INSERT INTO printed SELECT firm, cents FROM changes {|; INSERT INTO by_row SELECT firm, cents FROM changes}

-- refused: another time zone for windows: table.local-time-zone differs
SET 'table.local-time-zone' = '{UTC|America/New_York}';
INSERT INTO printed SELECT 'day', COUNT(*) FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY window_start, window_end

-- refused: another time zone for a key: table.local-time-zone differs
SET 'table.local-time-zone' = '{UTC|Asia/Tokyo}';
INSERT INTO printed SELECT FROM_UNIXTIME(id, 'yyyy-MM-dd'), COUNT(*) FROM orders GROUP BY FROM_UNIXTIME(id, 'yyyy-MM-dd')

-- as if: another time zone that no state depends on
SET 'table.local-time-zone' = '{UTC|Asia/Tokyo}';
INSERT INTO printed SELECT firm, SUM(cents) FROM orders GROUP BY firm

-- as if: another name for the time zone
SET 'table.local-time-zone' = '{UTC|Etc/UTC}';
INSERT INTO printed SELECT 'day', COUNT(*) FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY window_start, window_end

-- refused: a setting that changes values: table.exec.legacy-cast-behaviour
{|SET 'table.exec.legacy-cast-behaviour' = 'enabled';}
INSERT INTO printed SELECT firm, SUM(CAST(status AS BIGINT)) FROM orders GROUP BY firm

-- from now on: a default that is written out, a setting for speed, and another TTL
{|SET 'table.exec.legacy-cast-behaviour' = 'disabled'; SET 'table.exec.source.idle-timeout' = '1 min';}
SET 'table.exec.state.ttl' = '{7|3} d';
INSERT INTO printed SELECT firm, SUM(cents) FROM orders GROUP BY firm

-- refused: another class for a function: the function clean has another class
CREATE TEMPORARY FUNCTION clean AS 'dev.waterwheel.sql.Functions${Lower|Upper}';
INSERT INTO printed SELECT clean(firm), SUM(cents) FROM orders GROUP BY clean(firm)

-- from now on: how a source logs in and how fast it reads, and one more topic
CREATE TABLE orders (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'topic' = '{a|a;b}',
  'password' = '{old|new}', 'properties.group.id' = '{old|new}', 'scan.fetch-size' = '{1|2}', 'format' = 'json', 'json.timestamp-format.standard' = '{SQL|ISO-8601}');
INSERT INTO printed SELECT firm, SUM(cents) FROM orders GROUP BY firm

-- refused: another pattern of topics: the option 'topic-pattern' of table orders differs
CREATE TABLE orders (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'topic-pattern' = '{test|live}-.*');
INSERT INTO printed SELECT * FROM orders

-- refused: another database server: the option 'hostname' of table changes differs
CREATE TABLE changes (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'CHANGELOG', 'seed' = '1', 'hostname' = '{one|other}');
INSERT INTO printed SELECT * FROM changes

-- refused: an option that no rule knows: gets the option 'shard'
CREATE TABLE orders (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1'{|, 'shard' = '2'});
INSERT INTO printed SELECT * FROM orders

-- refused: a format whose rows can change: change in another way
CREATE TABLE files (firm STRING, cents BIGINT) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = '{json|debezium-json}');
INSERT INTO printed SELECT * FROM files

-- refused: files that were read once and are now watched: gets the option 'source.monitor-interval'
CREATE TABLE files (firm STRING, cents BIGINT) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = 'csv'{|, 'source.monitor-interval' = '1s'});
INSERT INTO printed SELECT * FROM files

-- as if: one more column at the end of a line
CREATE TABLE files (firm STRING, cents BIGINT{|, pieces BIGINT}) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = 'csv');
INSERT INTO printed SELECT firm, SUM(cents) FROM files GROUP BY firm

-- refused: two columns of a line change places: "firm, cents, pieces" becomes "firm, pieces, cents"
CREATE TABLE files (firm STRING, {cents|pieces} BIGINT, {pieces|cents} BIGINT) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = 'csv');
INSERT INTO printed SELECT firm, SUM(cents) FROM files GROUP BY firm

-- refused: two filters on changing rows change places in a union: these rows can change
INSERT INTO printed SELECT firm, SUM(c) FROM (SELECT firm, cents AS c FROM changes WHERE status = '{in|out}'
  UNION ALL SELECT firm, -cents FROM changes WHERE status = '{out|in}') GROUP BY firm

-- refused: two constants change places in a join of a table with itself: old rows could end on the wrong side
INSERT INTO printed SELECT a.firm, b.cents FROM orders a JOIN orders b ON a.id = b.id WHERE a.firm = '{mill|forge}' AND b.firm = '{forge|mill}'

-- from now on: a filter beside a subquery
INSERT INTO printed SELECT firm, cents FROM orders o WHERE cents > {1|2} AND cents IN (SELECT cents FROM refunds r WHERE r.firm = o.firm)

-- from now on: a filter on unnested values, and another such statement before it
{|INSERT INTO dropped SELECT firm, MIN(e) FROM orders, UNNEST(ARRAY[id, 1]) AS t(e) GROUP BY firm;}
INSERT INTO printed SELECT firm, MAX(e) FROM orders, UNNEST(ARRAY[id, cents]) AS t(e) {|WHERE e > 0} GROUP BY firm

-- from now on: a filter before a pattern
CREATE VIEW costly AS SELECT * FROM orders WHERE cents > {1|2};
INSERT INTO printed SELECT firm, lowest FROM costly MATCH_RECOGNIZE (PARTITION BY firm ORDER BY p MEASURES B.id AS lowest PATTERN (A B) DEFINE B AS B.id < A.id)

-- refused: the sides of a join change places: old rows could end on the wrong side
CREATE VIEW clicks AS SELECT id, firm FROM orders WHERE status = 'click';
CREATE VIEW buys AS SELECT id, firm FROM orders WHERE status = 'buy';
INSERT INTO printed SELECT CAST(c.id AS STRING), b.id FROM {clicks c JOIN buys b|buys b JOIN clicks c} ON c.firm = b.firm

-- refused: the same with a result that does not tell the sides apart: old rows could end on the wrong side
CREATE VIEW clicks AS SELECT id, firm FROM orders WHERE status = 'click';
INSERT INTO printed SELECT 'pairs', COUNT(*) FROM {clicks c JOIN orders o|orders o JOIN clicks c} ON c.firm = o.firm

-- from now on: a filter in a view that a join reads twice
CREATE VIEW costly AS SELECT * FROM orders WHERE cents > {1|2};
INSERT INTO printed SELECT a.firm, b.id FROM costly a JOIN costly b ON a.firm = b.firm WHERE a.status = 'click'

-- refused: a join that matches NULL keys: becomes "changes.firm IS NOT DISTINCT FROM stock.firm"
INSERT INTO printed SELECT c.status, COUNT(*) FROM changes o LEFT JOIN stock c ON o.firm {=|IS NOT DISTINCT FROM} c.firm GROUP BY c.status

-- refused: the signs change places in a union: "SUM(cents | -cents)" becomes "SUM(-cents | cents)"
INSERT INTO printed SELECT k, SUM(c) FROM (SELECT firm AS k, {cents|-cents} AS c FROM orders UNION ALL SELECT status, {-cents|cents} FROM orders) GROUP BY k

-- as if: the branches of a union change places
INSERT INTO printed SELECT firm, SUM(cents) FROM (SELECT firm, cents FROM {orders|refunds} UNION ALL SELECT firm, cents FROM {refunds|orders}) GROUP BY firm

-- refused: a column is removed from a format that is read by position: reads columns by their position
CREATE TABLE bills (firm STRING, {tip BIGINT,|} cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'format' = 'avro');
INSERT INTO printed SELECT firm, SUM(cents) FROM bills GROUP BY firm

-- refused: a column is added in a format that no rule knows: is not known to read them by name
CREATE TABLE bills (firm STRING, cents BIGINT{|, tip BIGINT}) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'format' = 'own');
INSERT INTO printed SELECT firm, SUM(cents) FROM bills GROUP BY firm

-- as if: a column is removed from a format that is read by name, and a field is added to a row
CREATE TABLE bills (sale ROW<{|kind INT,} firm STRING>, {tip BIGINT,|} cents BIGINT) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = 'json');
INSERT INTO printed SELECT sale.firm, SUM(cents) FROM bills GROUP BY sale.firm

-- as if: one more column before windows, a join and a subquery
CREATE TABLE visits ({|page STRING,} firm STRING, id BIGINT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ('connector' = 'datagen');
INSERT INTO printed SELECT firm, COUNT(*) FROM TABLE(TUMBLE(TABLE visits, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY firm, window_start, window_end;
INSERT INTO dropped SELECT v.firm, r.cents FROM visits v JOIN refunds r ON v.id = r.id;
INSERT INTO by_row SELECT firm, id FROM visits v WHERE EXISTS (SELECT * FROM refunds r WHERE r.id = v.id)

-- as if: aliases, a view, the order of conditions and of INSERTs, and another name for a table
CREATE TABLE {sales|purchases} (firm STRING, cents BIGINT) WITH ('connector' = 'datagen');
{|CREATE VIEW costly AS SELECT cents AS amount, firm AS shop FROM purchases WHERE cents > 1;}
{INSERT INTO dropped SELECT firm, MAX(cents) FROM changes WHERE id > 1 AND cents > 2 GROUP BY firm;|}
INSERT INTO printed SELECT {firm, SUM(cents) FROM sales WHERE cents > 1 GROUP BY firm|shop, SUM(amount) AS total FROM costly GROUP BY shop};
{|INSERT INTO dropped SELECT firm, MAX(cents) FROM changes WHERE cents > 2 AND id > 1 GROUP BY firm}

-- refused: a wider HAVING on the key: these rows can change
INSERT INTO by_key SELECT firm, SUM(cents) FROM orders GROUP BY firm HAVING firm IN ('a', 'b'{|, 'c'})

-- refused: a filter on the key of a window's results: Flink moves it before the state
INSERT INTO by_row SELECT firm, COUNT(*) FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY firm, window_start, window_end HAVING firm > '{m|a}'

-- refused: a filter on the key of a deduplication: Flink moves it before the state
INSERT INTO by_row SELECT firm, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm ORDER BY p) AS n FROM orders) WHERE n = 1 AND firm > '{m|a}'

-- from now on: a filter between a deduplication and a total
INSERT INTO by_key SELECT firm, SUM(cents) FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY id ORDER BY p) AS n FROM orders) WHERE n = 1 AND cents > {1|2} GROUP BY firm

-- refused: a longer delay for windows that do not save their watermark: "ts - INTERVAL '5' SECOND" becomes "ts - INTERVAL '10' MINUTE"
CREATE TABLE visits (ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL {'5' SECOND|'10' MINUTE}) WITH ('connector' = 'datagen');
INSERT INTO printed SELECT 'minute', COUNT(*) FROM visits GROUP BY TUMBLE(ts, INTERVAL '1' MINUTE)

-- from now on: a shorter delay for them
CREATE TABLE visits (ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL {'10' MINUTE|'5' SECOND}) WITH ('connector' = 'datagen');
INSERT INTO printed SELECT 'minute', COUNT(*) FROM visits GROUP BY TUMBLE(ts, INTERVAL '1' MINUTE)

-- from now on: a longer delay for windows that save their watermark
CREATE TABLE visits (ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL {'5' SECOND|'10' MINUTE}) WITH ('connector' = 'datagen');
INSERT INTO printed SELECT 'minute', COUNT(*) FROM TABLE(TUMBLE(TABLE visits, DESCRIPTOR(ts), INTERVAL '1' MINUTE)) GROUP BY window_start, window_end

-- refused: two columns of the key change places: by their new key
CREATE TABLE routes (a STRING, b STRING, n BIGINT, PRIMARY KEY (a, b) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'routes');
INSERT INTO routes SELECT {firm, status|status, firm}, COUNT(*) FROM orders GROUP BY firm, status

-- refused: another name for the column of the key: PRIMARY KEY of table mirror
CREATE TABLE mirror ({id|customer} BIGINT, firm STRING, PRIMARY KEY ({id|customer}) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'mirror');
INSERT INTO mirror SELECT id, firm FROM stock

-- from now on: a column outside the key is renamed and masked, and the table is another one
CREATE TABLE mirror (id BIGINT, {firm|masked} STRING, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = '{old|new}');
INSERT INTO mirror SELECT id, {firm|SHA256(firm)} FROM stock

-- refused: an option of a sink for changing rows that no rule knows: gets the option 'sink.partitioner'
CREATE TABLE mirror (id BIGINT, firm STRING, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'mirror'{|, 'sink.partitioner' = 'fixed'});
INSERT INTO mirror SELECT id, firm FROM stock

-- refused: another constant with the name of a filtered column: "'eu'" becomes "'emea'"
INSERT INTO by_row SELECT '{eu|emea}' AS firm, cents FROM changes WHERE firm <> 'us'

-- refused: a text that differs only in its case: "status = 'new'" becomes "status = 'NEW'"
INSERT INTO printed SELECT firm, SUM(cents) FROM changes WHERE status = '{new|NEW}' GROUP BY firm

-- refused: another measure of a pattern: MATCH_RECOGNIZE
INSERT INTO printed SELECT firm, lowest FROM orders MATCH_RECOGNIZE (PARTITION BY firm ORDER BY p MEASURES {B|A}.id AS lowest PATTERN (A B) DEFINE B AS B.id < A.id)

-- refused: another operation in the place of a copy: aggregation takes the place of table orders
INSERT INTO by_key SELECT firm, {cents FROM orders|SUM(cents) FROM orders GROUP BY firm}

-- from now on: values are unnested after a window
CREATE VIEW days AS SELECT firm, COUNT(*) AS n FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY firm, window_start, window_end;
INSERT INTO by_row SELECT firm, {n FROM days|e FROM days, UNNEST(ARRAY[n, 1]) AS t(e)}

-- refused: another class for a function whose results a join can hold: the function clean has another class
CREATE TEMPORARY FUNCTION clean AS 'dev.waterwheel.sql.Functions${Lower|Upper}';
INSERT INTO printed SELECT clean(o.firm), r.cents FROM changes o JOIN refunds r ON o.id = r.id

-- from now on: a value outside the key needs a cast, so Flink casts the key too
INSERT INTO by_key SELECT firm, {SUM(cents)|CAST(SUM(cents) AS INT)} FROM orders GROUP BY firm

-- from now on: a filter on a computed value before windows that Flink computes once for two readers
CREATE VIEW some_orders AS SELECT * FROM orders {|WHERE MOD(id, 2) = 0};
CREATE VIEW days AS SELECT id, window_start AS starts, window_end AS ends, COUNT(*) AS n
  FROM TABLE(TUMBLE(TABLE some_orders, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY id, window_start, window_end;
INSERT INTO printed SELECT 'most', d.id FROM days d JOIN (SELECT starts, ends, MAX(n) AS n FROM days GROUP BY starts, ends) m
  ON d.starts = m.starts AND d.ends = m.ends AND d.n >= m.n

-- refused: a table and the column of its key get other names, and its rows stay where they are: PRIMARY KEY of table customers
CREATE TABLE {mirror|customers} ({id|customer} BIGINT, firm STRING, PRIMARY KEY ({id|customer}) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'mirror');
INSERT INTO {mirror|customers} SELECT id, firm FROM stock

-- refused: another way of Kafka's client to find the partition of a key: gets the option 'properties.partitioner.class'
CREATE TABLE mirror (id BIGINT, firm STRING, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'mirror'{|, 'properties.partitioner.class' = 'own'});
INSERT INTO mirror SELECT id, firm FROM stock

-- from now on: one of two INSERTs into a table is removed
INSERT INTO printed SELECT firm, cents FROM orders {; INSERT INTO printed SELECT status, id FROM orders|}

-- from now on: both filters of a join of a table with itself change, and each side keeps what tells it apart
INSERT INTO printed SELECT a.firm, b.id FROM orders a JOIN orders b ON a.firm = b.firm
  WHERE a.status = 'click' AND a.cents > {1|2} AND b.status = 'buy' AND b.cents > {3|4}

-- refused: another limit in a key: "CASE WHEN cents > 1 THEN 'large' ELSE 'small' END" becomes
INSERT INTO printed SELECT kind, COUNT(*) FROM (SELECT CASE WHEN cents > {1|2} THEN 'large' ELSE 'small' END AS kind FROM orders) GROUP BY kind

-- from now on: another lookup table for appended rows
CREATE TABLE shops (firm STRING, region STRING) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'lookup.cache' = 'NONE', 'table-name' = '{old|new}');
INSERT INTO printed SELECT s.region, COUNT(*) FROM orders o JOIN shops FOR SYSTEM_TIME AS OF o.p s ON o.firm = s.firm GROUP BY s.region

-- refused: another lookup table for changing rows: taken back with another answer
CREATE TABLE shops (firm STRING, region STRING) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'lookup.cache' = 'NONE', 'table-name' = '{old|new}');
INSERT INTO printed SELECT s.region, COUNT(*) FROM (SELECT *, PROCTIME() AS p FROM changes) o JOIN shops FOR SYSTEM_TIME AS OF o.p s ON o.firm = s.firm GROUP BY s.region

-- from now on: a delay that only an expression asks for: the watermark
CREATE TABLE visits (cents BIGINT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL {'5' SECOND|'1' HOUR}) WITH ('connector' = 'datagen');
INSERT INTO printed SELECT 'all', SUM(cents) FROM visits WHERE current_watermark(ts) IS NULL OR ts > current_watermark(ts)

-- as if: a delay and an idle timeout that nothing asks for
SET 'table.exec.source.idle-timeout' = '{1 s|1 h}';
CREATE TABLE visits (cents BIGINT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL {'5' SECOND|'1' HOUR}) WITH ('connector' = 'datagen');
INSERT INTO printed SELECT 'all', SUM(cents) FROM visits

-- from now on: an idle timeout before windows: idle-timeout
SET 'table.exec.source.idle-timeout' = '{1 s|1 h}';
INSERT INTO printed SELECT 'day', COUNT(*) FROM orders GROUP BY TUMBLE(ts, INTERVAL '1' DAY)

-- from now on: where a group without offsets begins
CREATE TABLE bills (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'properties.auto.offset.reset' = '{latest|earliest}');
INSERT INTO printed SELECT * FROM bills

-- from now on: the range of a column whose name is that of an option for speed
CREATE TABLE bills (firm STRING, size BIGINT) WITH ('connector' = 'datagen', 'fields.size.max' = '{5|9}');
INSERT INTO printed SELECT * FROM bills

-- refused: the last column of a line is removed: loses the column note, but its format cannot read a record that has more fields
CREATE TABLE bills (firm STRING, cents BIGINT{, note STRING|}) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
INSERT INTO printed SELECT firm, SUM(cents) FROM bills GROUP BY firm

-- from now on: one more column, for lines that were skipped as too long
CREATE TABLE bills (firm STRING, cents BIGINT{|, note STRING}) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
INSERT INTO printed SELECT firm, SUM(cents) FROM bills GROUP BY firm

-- as if: other units for windows, a delay and the bounds of a join
CREATE TABLE visits (id BIGINT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL {'60' SECOND|'1' MINUTE}) WITH ('connector' = 'datagen');
INSERT INTO printed SELECT 'hour', COUNT(*) FROM TABLE(TUMBLE(TABLE visits, DESCRIPTOR(ts), INTERVAL {'60' MINUTE|'1' HOUR})) GROUP BY window_start, window_end;
INSERT INTO dropped SELECT 'day', COUNT({*|1}) FROM visits GROUP BY TUMBLE(ts, INTERVAL {'24' HOUR|'1' DAY});
INSERT INTO by_row SELECT o.firm, r.cents FROM orders o JOIN refunds r ON {o.id = r.id|r.id = o.id} AND r.ts BETWEEN o.ts AND o.ts + INTERVAL {'60' MINUTE|'1' HOUR}

-- as if: other spellings of the limits of a top-N and of a deduplication
INSERT INTO printed SELECT firm, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm ORDER BY cents) AS n FROM orders) WHERE n {<= 3|< 4};
INSERT INTO dropped SELECT firm, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm ORDER BY p) AS n FROM refunds) WHERE n {= 1|< 2}

-- as if: mirrored comparisons of changing rows
INSERT INTO printed SELECT firm, SUM(cents) FROM changes WHERE {cents > 0 AND status = 'x'|0 < cents AND 'x' = status} GROUP BY firm HAVING SUM(cents) {> 9|>= 10};
INSERT INTO dropped SELECT firm, SUM(cents) FROM stock WHERE {cents > id OR firm = 'a'|'a' = firm OR id < cents} GROUP BY firm

-- as if: lists, ranges and negations of changing rows
INSERT INTO printed SELECT firm, cents FROM changes WHERE {status IN ('new', 'held') AND cents BETWEEN 1 AND 5|(status = 'held' OR status = 'new') AND cents <= 5 AND cents >= 1};
INSERT INTO dropped SELECT firm, cents FROM changes WHERE {NOT (cents > 5 OR firm IS NULL)|cents <= 5 AND firm IS NOT NULL}

-- as if: other spellings in a key and in a total
INSERT INTO by_key SELECT kind, SUM({cents * id|id * cents}) FROM (SELECT *, CASE WHEN {cents > 1|1 < cents} THEN firm ELSE status END AS kind FROM orders) GROUP BY kind

-- refused: a spelling that makes two operators of one: Flink would split
INSERT INTO printed SELECT firm, SUM(CASE WHEN cents > 1 THEN id END) FROM orders GROUP BY firm, TUMBLE(ts, INTERVAL '1' DAY)
  UNION ALL SELECT firm, SUM(CASE WHEN cents {> 1|>= 2} THEN id END) FROM orders GROUP BY firm, TUMBLE(ts, INTERVAL '1' DAY)

-- refused: operands change places, and their comparison stays: "cents > id" becomes "id > cents"
INSERT INTO printed SELECT firm, cents FROM changes WHERE {cents > id|id > cents}

-- refused: the next whole number as the bound of a fraction: "price <= 3" becomes "price < 4"
CREATE TABLE prices (firm STRING, price DECIMAL(9, 2)) WITH ('connector' = 'oracle', 'input' = 'CHANGELOG', 'seed' = '1');
INSERT INTO printed SELECT firm, 1 FROM prices WHERE price {<= 3|< 4}

-- as if: longer texts that no state has
CREATE TABLE bills (firm {VARCHAR(20)|STRING}, cents BIGINT, PRIMARY KEY (firm) NOT ENFORCED) WITH ('connector' = 'oracle', 'input' = 'CHANGELOG', 'seed' = '1', 'format' = 'csv');
CREATE TABLE mirror (firm {VARCHAR(20)|STRING}, cents BIGINT, PRIMARY KEY (firm) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'mirror');
INSERT INTO mirror SELECT * FROM bills WHERE firm <> 'mill'

-- refused: a longer text as a key: "VARCHAR(20)" becomes "STRING", but Flink restores state only with the types
CREATE TABLE bills (firm {VARCHAR(20)|STRING}, cents BIGINT) WITH ('connector' = 'datagen');
INSERT INTO by_key SELECT firm, SUM(cents) FROM bills GROUP BY firm

-- refused: a cast that cuts a text at another length: VARCHAR(3)
INSERT INTO by_row SELECT CAST(firm AS VARCHAR({2|3})), cents FROM changes

-- as if: a function in lower and in upper case
INSERT INTO by_key SELECT k, COUNT(*) FROM (SELECT {coalesce|COALESCE}(firm, status) AS k FROM changes) GROUP BY k

-- refused: another case for a function, and another class: the function clean has another class
CREATE TEMPORARY FUNCTION clean AS 'dev.waterwheel.sql.Functions${Lower|Upper}';
INSERT INTO printed SELECT k, COUNT(*) FROM (SELECT {clean|CLEAN}(firm) AS k FROM orders) GROUP BY k

-- as if: operands change places in a key over upserts
INSERT INTO printed SELECT 'sum', SUM({cents * id|id * cents}) FROM stock GROUP BY {cents + 1|1 + cents}

-- as if: another interval for watching files, a prefix for printing, and the size of a mini-batch
SET 'table.exec.mini-batch.size' = '{100|200}';
CREATE TABLE files (firm STRING, cents BIGINT) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = 'csv', 'source.monitor-interval' = '{10s|1min}');
CREATE TABLE shown (firm STRING, cents BIGINT) WITH ('connector' = 'print'{|, 'print-identifier' = 'sums'});
INSERT INTO shown SELECT firm, SUM(cents) FROM files GROUP BY firm

-- from now on: a column that only a new INSERT reads
CREATE TABLE bills (firm STRING, cents BIGINT{|, tip BIGINT}) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'format' = 'json');
INSERT INTO printed SELECT firm, SUM(cents) FROM bills GROUP BY firm {|; INSERT INTO dropped SELECT firm, tip FROM bills}

-- from now on: another format of appended rows
CREATE TABLE bills (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'format' = '{csv|json}');
INSERT INTO printed SELECT firm, SUM(cents) FROM bills GROUP BY firm

-- from now on: more retries of a lookup
CREATE TABLE shops (firm STRING, region STRING) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'lookup.cache' = 'NONE');
INSERT INTO printed SELECT /*+ LOOKUP('table' = 's', 'retry-predicate' = 'lookup_miss', 'retry-strategy' = 'fixed_delay', 'fixed-delay' = '1s', 'max-attempts' = '{2|3}') */
  s.region, o.cents FROM orders o JOIN shops FOR SYSTEM_TIME AS OF o.p s ON o.firm = s.firm

-- from now on: a time zone that only a result depends on
SET 'table.local-time-zone' = '{UTC|Asia/Tokyo}';
INSERT INTO printed SELECT CAST(ts AS STRING), cents FROM orders

-- from now on: other casts in a plain copy
{|SET 'table.exec.legacy-cast-behaviour' = 'enabled';}
INSERT INTO printed SELECT firm, cents FROM orders
