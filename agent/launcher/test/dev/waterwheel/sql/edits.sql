-- Edits for RulesTest. {A|B} is A before the edit and B after it. Edit.java has the tables.
-- A heading is "kept: WHAT", or "refused: WHAT: A PART OF THE REASON".

-- kept: a filter on appended rows
INSERT INTO by_row SELECT firm, SUM(cents) FROM orders WHERE status {= 'new'|IN ('new', 'held')} GROUP BY firm

-- kept: a filter on the rows that a join holds
INSERT INTO printed SELECT o.firm, o.cents * {2|3} FROM orders o JOIN refunds r ON o.id = r.id WHERE o.cents > {10|20} AND r.status = '{new|held}'

-- kept: another constant for a key that the state has
INSERT INTO by_key SELECT firm, SUM(cents) FROM orders WHERE firm = '{mill|forge}' GROUP BY firm

-- kept: a filter on a computed value
INSERT INTO printed SELECT o.firm, o.id FROM orders o JOIN refunds r ON o.id = r.id WHERE MOD(o.id, {2|3}) = 0

-- kept: a filter on another field of the same row
CREATE TABLE events (sale ROW<firm STRING, kind INT>, id BIGINT) WITH ('connector' = 'datagen');
INSERT INTO printed SELECT e.sale.firm, r.cents FROM events e JOIN refunds r ON e.id = r.id WHERE e.sale.kind = {1|2}

-- kept: a filter before a window
INSERT INTO printed SELECT firm, COUNT(*) FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' DAY)) WHERE status = '{new|held}' GROUP BY firm, window_start, window_end

-- kept: a filter on appended rows that are joined with changing ones
INSERT INTO printed SELECT c.firm, o.cents FROM orders o JOIN changes c ON o.id = c.id WHERE o.cents > {10|20}

-- kept: a filter after a window
INSERT INTO by_row SELECT firm, COUNT(*) FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY firm, window_start, window_end HAVING COUNT(*) > {1|2}

-- refused: a wider filter over a changelog: GroupAggregate, whose filter on changing rows differs
INSERT INTO printed SELECT firm, SUM(cents) FROM changes WHERE status {= 'new'|IN ('new', 'held')} GROUP BY firm

-- refused: a filter on a copy of changing rows: sink printed, whose filter on changing rows differs
INSERT INTO printed SELECT firm, cents FROM changes WHERE cents > {1|2}

-- refused: a filter on totals: whose filter on changing rows differs
INSERT INTO by_key SELECT firm, SUM(cents) FROM orders GROUP BY firm HAVING SUM(cents) > {1|2}

-- refused: a condition of a join of changing rows: Join, whose filter on changing rows differs
INSERT INTO printed SELECT c.firm, o.cents FROM orders o JOIN changes c ON o.id = c.id AND o.cents {<|>} c.cents

-- refused: another constant for a key of a join: Join, whose state belongs to an earlier condition on firm
INSERT INTO printed SELECT o.status, r.cents FROM orders o JOIN refunds r ON o.firm = r.firm AND o.id = r.id WHERE o.firm = '{mill|forge}'

-- refused: another constant for a column of the result: Join, whose state belongs to an earlier condition on firm
INSERT INTO printed SELECT o.firm, r.cents FROM orders o JOIN refunds r ON o.id = r.id WHERE o.firm = '{mill|forge}'

-- refused: a filter that answers a test in the result: Join, whose state belongs to an earlier condition on cents
INSERT INTO printed SELECT CASE WHEN o.cents > 5 THEN 'large' ELSE 'small' END, r.cents + o.cents FROM orders o JOIN refunds r ON o.id = r.id WHERE o.cents {> 10|< 3}

-- refused: another constant as a key: GroupAggregate, whose
INSERT INTO printed SELECT tag, SUM(cents) FROM (SELECT '{mill|forge}' AS tag, id, cents FROM orders) GROUP BY tag, id

-- kept: a computation after the last aggregation
INSERT INTO by_key SELECT firm, SUM(cents) {|* 2} FROM changes GROUP BY firm;
INSERT INTO printed SELECT firm, COUNT(*) {|+ 1} FROM orders GROUP BY firm

-- refused: another key for rows that a table has: could not find the rows that it has written
INSERT INTO by_key SELECT {firm|UPPER(firm)}, SUM(cents) FROM orders GROUP BY firm

-- refused: another value in a table without a key: could not find the rows that it has written
INSERT INTO by_row SELECT firm, SUM(cents) {|* 2} FROM orders GROUP BY firm

-- kept: a new INSERT over appended rows
INSERT INTO printed SELECT firm, cents FROM orders {|; INSERT INTO by_row SELECT firm, COUNT(*) FROM orders GROUP BY firm}

-- kept: a new INSERT over changing rows of a new source
INSERT INTO printed SELECT firm, cents FROM orders {|; INSERT INTO by_row SELECT firm, COUNT(*) FROM stock GROUP BY firm}

-- refused: a new total over upserts that the job reads already: rows that it has never seen
INSERT INTO printed SELECT firm, cents FROM stock {|; INSERT INTO dropped SELECT firm, SUM(cents) FROM stock GROUP BY firm}

-- refused: a new total over old totals: rows that it has never seen
CREATE VIEW sums AS SELECT firm, SUM(cents) AS cents FROM orders GROUP BY firm;
INSERT INTO printed SELECT * FROM sums {|; INSERT INTO dropped SELECT 'all', SUM(cents) FROM sums}

-- refused: a new copy of changing rows into a table without a key: rows that it has never written
INSERT INTO printed SELECT firm, cents FROM changes {|; INSERT INTO by_row SELECT firm, cents FROM changes}

-- refused: another time zone for windows: another time zone
SET 'table.local-time-zone' = '{UTC|America/New_York}';
INSERT INTO printed SELECT 'day', COUNT(*) FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY window_start, window_end

-- refused: another time zone for a key: another time zone
SET 'table.local-time-zone' = '{UTC|Asia/Tokyo}';
INSERT INTO printed SELECT FROM_UNIXTIME(id, 'yyyy-MM-dd'), COUNT(*) FROM orders GROUP BY FROM_UNIXTIME(id, 'yyyy-MM-dd')

-- kept: another time zone that no state depends on
SET 'table.local-time-zone' = '{UTC|Asia/Tokyo}';
INSERT INTO printed SELECT firm, SUM(cents) FROM orders GROUP BY firm

-- kept: another name for the time zone
SET 'table.local-time-zone' = '{UTC|Etc/UTC}';
INSERT INTO printed SELECT 'day', COUNT(*) FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' DAY)) GROUP BY window_start, window_end

-- refused: a setting that changes values: table.exec.legacy-cast-behaviour
{|SET 'table.exec.legacy-cast-behaviour' = 'enabled';}
INSERT INTO printed SELECT firm, SUM(CAST(status AS BIGINT)) FROM orders GROUP BY firm

-- kept: a default that is written out, a setting for speed, and another TTL
{|SET 'table.exec.legacy-cast-behaviour' = 'disabled'; SET 'table.exec.source.idle-timeout' = '1 min';}
SET 'table.exec.state.ttl' = '{7|3} d';
INSERT INTO printed SELECT firm, SUM(cents) FROM orders GROUP BY firm

-- refused: another class for a function: another class for the function clean
CREATE TEMPORARY FUNCTION clean AS 'dev.waterwheel.sql.Functions${Lower|Upper}';
INSERT INTO printed SELECT clean(firm), SUM(cents) FROM orders GROUP BY clean(firm)

-- kept: how a source logs in and how fast it reads, and one more topic
CREATE TABLE orders (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'topic' = '{a|a;b}',
  'password' = '{old|new}', 'properties.group.id' = '{old|new}', 'scan.fetch-size' = '{1|2}', 'format' = 'json', 'json.timestamp-format.standard' = '{SQL|ISO-8601}');
INSERT INTO printed SELECT firm, SUM(cents) FROM orders GROUP BY firm

-- refused: another pattern of topics: the option 'topic-pattern' differs
CREATE TABLE orders (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'topic-pattern' = '{test|live}-.*');
INSERT INTO printed SELECT * FROM orders

-- refused: another database server: the option 'hostname' differs
CREATE TABLE changes (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'CHANGELOG', 'seed' = '1', 'hostname' = '{one|other}');
INSERT INTO printed SELECT * FROM changes

-- refused: an option that no rule knows: the option 'shard' differs
CREATE TABLE orders (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1'{|, 'shard' = '2'});
INSERT INTO printed SELECT * FROM orders

-- refused: a format whose rows can change: whose rows now change in another way
CREATE TABLE files (firm STRING, cents BIGINT) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = '{json|debezium-json}');
INSERT INTO printed SELECT * FROM files

-- refused: files that were read once and are now watched: the option 'source.monitor-interval' differs
CREATE TABLE files (firm STRING, cents BIGINT) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = 'csv'{|, 'source.monitor-interval' = '1s'});
INSERT INTO printed SELECT * FROM files

-- kept: one more column at the end of a line
CREATE TABLE files (firm STRING, cents BIGINT{|, pieces BIGINT}) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = 'csv');
INSERT INTO printed SELECT firm, SUM(cents) FROM files GROUP BY firm

-- refused: two columns of a line change places: the column files.cents was read from another field
CREATE TABLE files (firm STRING, {cents|pieces} BIGINT, {pieces|cents} BIGINT) WITH ('connector' = 'filesystem', 'path' = '/nowhere', 'format' = 'csv');
INSERT INTO printed SELECT firm, SUM(cents) FROM files GROUP BY firm

-- refused: two filters on changing rows change places in a union: GroupAggregate, whose filter on changing rows differs
INSERT INTO printed SELECT firm, SUM(c) FROM (SELECT firm, cents AS c FROM changes WHERE status = '{in|out}'
  UNION ALL SELECT firm, -cents FROM changes WHERE status = '{out|in}') GROUP BY firm

-- refused: two constants change places in a join of a table with itself: Join, whose state belongs to an earlier condition on firm
INSERT INTO printed SELECT a.firm, b.cents FROM orders a JOIN orders b ON a.id = b.id WHERE a.firm = '{mill|forge}' AND b.firm = '{forge|mill}'

-- kept: a filter beside a subquery
INSERT INTO printed SELECT firm, cents FROM orders o WHERE cents > {1|2} AND cents IN (SELECT cents FROM refunds r WHERE r.firm = o.firm)

-- kept: a filter on unnested values, and another such statement before it
{|INSERT INTO dropped SELECT firm, MIN(e) FROM orders, UNNEST(ARRAY[id, 1]) AS t(e) GROUP BY firm;}
INSERT INTO printed SELECT firm, MAX(e) FROM orders, UNNEST(ARRAY[id, cents]) AS t(e) {|WHERE e > 0} GROUP BY firm

-- kept: a filter before a pattern
CREATE VIEW costly AS SELECT * FROM orders WHERE cents > {1|2};
INSERT INTO printed SELECT firm, lowest FROM costly MATCH_RECOGNIZE (PARTITION BY firm ORDER BY p MEASURES B.id AS lowest PATTERN (A B) DEFINE B AS B.id < A.id)
