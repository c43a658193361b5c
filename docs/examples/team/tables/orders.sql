-- The columns are guessed from 3 records. A later record can have other fields or types.
CREATE TABLE orders (
  `order_id` BIGINT,
  `ordered_at` STRING,
  `customer` ROW<`email` STRING, `country` STRING>,
  -- total is a number in quotes, and has at most 2 digits after the point. Flink rounds a later value with more than 2.
  `total` DECIMAL(18, 2),
  -- ordered_at as an instant, to the millisecond: the format reads no offset. It is NULL for a text without an offset.
  `ordered_at_ltz` AS CASE WHEN REGEXP(`ordered_at`, ':\d\d(\.\d+)? ?(Z|[+-][\d:]+)$') THEN TO_TIMESTAMP_LTZ(
    UNIX_TIMESTAMP(REGEXP_REPLACE(`ordered_at`, '\.\d+|[T :]', '') || '00', 'yyyy-MM-ddHHmmssXX') * 1000
    + CAST(RPAD(REGEXP_EXTRACT(`ordered_at` || '.0', '\.(\d+)', 1), 3, '0') AS INT), 3) END
) WITH (
  'connector' = 'kafka',
  'topic' = 'orders',
  'format' = 'json',
  'properties.bootstrap.servers' = '$(DEV_KAFKA)',
  'scan.startup.mode' = 'earliest-offset'
);
