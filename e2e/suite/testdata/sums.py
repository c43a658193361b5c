"""Prints the sums of two columns of the files in SCANS. The variable COLUMNS names them."""
import os
from pyflink.table import EnvironmentSettings, TableEnvironment

first, second = os.environ["COLUMNS"].split(",")
tables = TableEnvironment.create(EnvironmentSettings.in_streaming_mode())
tables.execute_sql(f"""CREATE TABLE scans (thing STRING, pieces BIGINT, cents BIGINT) WITH ('connector' = 'filesystem',
  'source.monitor-interval' = '1s', 'format' = 'csv', 'path' = '{os.environ["SCANS"]}')""")
tables.execute_sql(f"CREATE TABLE sums (thing STRING, {first} BIGINT, {second} BIGINT) WITH ('connector' = 'print')")
tables.execute_sql(f"INSERT INTO sums SELECT thing, SUM({first}), SUM({second}) FROM scans GROUP BY thing")
