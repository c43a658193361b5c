"""A program of the Table API with a function in Python. Its arguments are statements, whose INSERTs become one job."""
import os
import sys

from pyflink.datastream import StreamExecutionEnvironment
from pyflink.table import DataTypes, StreamTableEnvironment
from pyflink.table.udf import udf

tables = StreamTableEnvironment.create(StreamExecutionEnvironment.get_execution_environment())
tables.create_temporary_system_function("same", udf(lambda n: n, result_type=DataTypes.BIGINT()))
inserts = tables.create_statement_set()
for statement in sys.argv[1:]:
    if statement.startswith("INSERT"):
        inserts.add_insert_sql(statement)
    else:
        tables.execute_sql(statement.replace("$(POSTGRES_PASSWORD)", os.environ.get("POSTGRES_PASSWORD", "")))
inserts.execute()
