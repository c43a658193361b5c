CREATE TABLE revenue (country STRING, utc_hour STRING, total DECIMAL(38, 2), PRIMARY KEY (country, utc_hour) NOT ENFORCED) WITH (
  'connector' = 'upsert-kafka', 'topic' = 'revenue-$(STAGE)', 'key.format' = 'json', 'value.format' = 'json',
  'properties.bootstrap.servers' = '$(DEV_KAFKA)');

CREATE TABLE customers (order_id BIGINT, email STRING) WITH (
  'connector' = 'kafka', 'topic' = 'customers-$(STAGE)', 'format' = 'json',
  'properties.bootstrap.servers' = '$(DEV_KAFKA)');

CREATE TABLE daily (country STRING, total DECIMAL(38, 2)) WITH (
  'connector' = 'kafka', 'topic' = 'daily-$(STAGE)', 'format' = 'json',
  'properties.bootstrap.servers' = '$(DEV_KAFKA)');
