-- Each line is an edit, and how the line of its table ends. The first word says what Kafka has of each topic.
whole INSERT INTO by_key SELECT firm, {SUM|MAX}(cents) FROM carts GROUP BY firm => is exact
spread INSERT INTO by_key SELECT firm, {SUM|MAX}(cents) FROM carts WHERE cents > {100|10} GROUP BY firm HAVING COUNT(*) > 2 => is exact
spread INSERT INTO by_key SELECT CAST(window_end AS STRING), {SUM|MAX}(cents) FROM TABLE(TUMBLE(TABLE carts, DESCRIPTOR(ts), INTERVAL '1' HOUR)) GROUP BY window_start, window_end => is exact
whole INSERT INTO by_key SELECT firm, {SUM|LAST_VALUE}(cents) FROM carts GROUP BY firm => is exact
whole INSERT INTO printed SELECT {firm|LOWER(firm)}, SUM(cents) FROM carts GROUP BY {firm|LOWER(firm)} => is exact
whole SET 'table.exec.source.idle-timeout' = '{1|9} s'; INSERT INTO by_key SELECT CAST(window_end AS STRING), SUM(cents) FROM TABLE(TUMBLE(TABLE carts, DESCRIPTOR(ts), INTERVAL '1' HOUR)) GROUP BY window_start, window_end => is exact
whole INSERT INTO by_key SELECT firm, {SUM|MAX}(cents) FROM carts /*+ OPTIONS('json.timestamp-format.standard' = '{SQL|ISO-8601}') */ GROUP BY firm => loses the deletion of keys that the SQL no longer writes (the option
aged INSERT INTO by_key SELECT firm, {SUM|MAX}(cents) FROM carts GROUP BY firm => loses what came before 1970-01-01 00:00:09Z (Kafka has deleted 40 records of source carts)
spread INSERT INTO by_key SELECT firm, {SUM|LAST_VALUE}(cents) FROM carts GROUP BY firm => loses the original order of its input (values can differ: LAST_VALUE depends on that order, and source carts has 2 partitions)
spread INSERT INTO by_key SELECT firm, {cents|id} FROM carts => loses the original order of its input (values can differ: which row of a key is written last
spread INSERT INTO by_key SELECT firm, {cents|id} FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm ORDER BY p) AS n FROM carts) WHERE n = 1 => loses the original order of its input (values can differ: ROW_NUMBER by processing time
whole INSERT INTO by_key SELECT firm, {SUM|MAX}(cents) FROM carts GROUP BY firm HAVING SUM(id) < 9 => loses the deletion of rows that leave the result
whole INSERT INTO by_key SELECT firm, {SUM|MAX}(cents) + UNIX_TIMESTAMP() FROM carts GROUP BY firm => loses the earlier values of UNIX_TIMESTAMP
whole SET 'table.exec.state.ttl' = '1 d'; INSERT INTO by_key SELECT firm, {SUM|MAX}(cents) FROM carts GROUP BY firm => loses the times at which state expired
whole CREATE TABLE rates (id BIGINT, cents BIGINT) WITH ('connector' = 'oracle', 'lookup.cache' = 'NONE'); INSERT INTO by_key SELECT firm, {SUM|MAX}(r.cents) FROM carts c JOIN rates FOR SYSTEM_TIME AS OF c.p r ON c.id = r.id GROUP BY firm => loses what rates had earlier
huge INSERT INTO printed SELECT firm, {SUM|MAX}(cents) OVER (PARTITION BY firm ORDER BY ts) FROM carts => loses rows of source carts that come behind its watermark
whole INSERT INTO by_key SELECT {firm|LOWER(firm)}, SUM(cents) FROM carts GROUP BY {firm|LOWER(firm)} => is not possible: old keys would stay beside the new ones, since the key "firm" becomes "LOWER(firm)"
whole INSERT INTO by_key SELECT {firm|UPPER(firm)}, cents FROM carts => is not possible: old keys would stay beside the new ones, since the key
whole INSERT INTO by_key SELECT firm, SUM(cents) FROM carts WHERE cents > {10|100} GROUP BY firm => loses the deletion of keys that the SQL no longer writes (the filter
whole INSERT INTO by_key SELECT CAST(window_end AS STRING), SUM(cents) FROM TABLE(TUMBLE(TABLE carts, DESCRIPTOR(ts), INTERVAL '{1|2}' HOUR)) GROUP BY window_start, window_end => is not possible: old keys would stay
whole INSERT INTO by_row SELECT firm, {SUM|MAX}(cents) FROM carts GROUP BY firm => is not possible: it would write rows twice
whole INSERT INTO printed SELECT firm, {SUM|MAX}(cents) FROM carts WHERE ts > NOW() - INTERVAL '1' DAY GROUP BY firm => is not possible: its rows or keys depend on NOW
whole INSERT INTO printed SELECT firm, {SUM|MAX}(cents) FROM TABLE(TUMBLE(TABLE carts, DESCRIPTOR(p), INTERVAL '1' HOUR)) GROUP BY firm, window_start, window_end => is not possible: its rows or keys depend on PROCTIME
aged INSERT INTO by_key SELECT firm, {SUM|MAX}(cents) FROM changes GROUP BY firm => is not possible: source changes lacks earlier changes
silent INSERT INTO by_key SELECT firm, {SUM|MAX}(cents) FROM carts GROUP BY firm => is not possible: source carts has not told
