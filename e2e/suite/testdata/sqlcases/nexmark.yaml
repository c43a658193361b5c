# The windowed queries of the Nexmark benchmark. The expected rows follow from the input by arithmetic, not from --update.
apiVersion: waterwheel.dev/v1
kind: Job
metadata: {name: nexmark}
spec:
  flinkVersion: "2.3"
  connectors: [kafka]
  env: [{name: KAFKA, value: "kafka:9092"}]
  sql: |
    CREATE TABLE events (
      kind INT,
      person ROW<id BIGINT, name STRING, at_time TIMESTAMP(3)>,
      auction ROW<id BIGINT, seller BIGINT, at_time TIMESTAMP(3)>,
      bid ROW<auction BIGINT, bidder BIGINT, price BIGINT, at_time TIMESTAMP(3)>,
      ts AS CASE kind WHEN 0 THEN person.at_time WHEN 1 THEN auction.at_time ELSE bid.at_time END,
      WATERMARK FOR ts AS ts - INTERVAL '4' SECOND
    ) WITH ('connector' = 'kafka', 'topic' = 'nexmark', 'format' = 'json', 'properties.bootstrap.servers' = '$(KAFKA)');
    CREATE VIEW persons AS SELECT person.id, person.name, ts FROM events WHERE kind = 0;
    CREATE VIEW auctions AS SELECT auction.id, auction.seller, ts FROM events WHERE kind = 1;
    CREATE VIEW bids AS SELECT bid.auction, bid.bidder, bid.price, ts FROM events WHERE kind = 2;

    -- The auctions with the most bids in each sliding window.
    CREATE TABLE q5 (auction BIGINT, bids BIGINT, window_end TIMESTAMP(3)) WITH ('connector' = 'blackhole');
    CREATE VIEW counted AS SELECT auction, COUNT(*) AS n, window_start AS since, window_end AS upto
      FROM TABLE(HOP(TABLE bids, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '10' SECOND))
      GROUP BY auction, window_start, window_end;
    INSERT INTO q5 SELECT c.auction, c.n, c.upto
      FROM counted c JOIN (SELECT MAX(n) AS most, since, upto FROM counted GROUP BY since, upto) m
      ON c.since = m.since AND c.upto = m.upto AND c.n >= m.most;

    -- The highest bid of each window.
    CREATE TABLE q7 (auction BIGINT, price BIGINT, bidder BIGINT, ts TIMESTAMP(3)) WITH ('connector' = 'blackhole');
    INSERT INTO q7 SELECT b.auction, b.price, b.bidder, b.ts
      FROM bids b JOIN (
        SELECT MAX(price) AS highest, window_end AS upto
        FROM TABLE(TUMBLE(TABLE bids, DESCRIPTOR(ts), INTERVAL '10' SECOND)) GROUP BY window_start, window_end) m
      ON b.price = m.highest AND b.ts BETWEEN m.upto - INTERVAL '10' SECOND AND m.upto;

    -- The people who open an auction in the window in which they joined.
    CREATE TABLE q8 (id BIGINT, name STRING, window_start TIMESTAMP(3)) WITH ('connector' = 'blackhole');
    INSERT INTO q8 SELECT p.id, p.name, p.window_start
      FROM (SELECT id, name, window_start, window_end
        FROM TABLE(TUMBLE(TABLE persons, DESCRIPTOR(ts), INTERVAL '10' SECOND)) GROUP BY id, name, window_start, window_end) p
      JOIN (SELECT seller, window_start, window_end
        FROM TABLE(TUMBLE(TABLE auctions, DESCRIPTOR(ts), INTERVAL '10' SECOND)) GROUP BY seller, window_start, window_end) a
      ON p.id = a.seller AND p.window_start = a.window_start AND p.window_end = a.window_end;

    -- The bids in each session of a bidder.
    CREATE TABLE q11 (bidder BIGINT, bids BIGINT, since TIMESTAMP(3), upto TIMESTAMP(3)) WITH ('connector' = 'blackhole');
    INSERT INTO q11 SELECT bidder, COUNT(*), SESSION_START(ts, INTERVAL '10' SECOND), SESSION_END(ts, INTERVAL '10' SECOND)
      FROM bids GROUP BY bidder, SESSION(ts, INTERVAL '10' SECOND);
