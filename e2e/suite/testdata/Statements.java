import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.StatementSet;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;

/** A program of the Table API. Its arguments are statements, whose INSERTs become one job. */
public class Statements {
    public static void main(String[] args) {
        StreamTableEnvironment tables = StreamTableEnvironment.create(StreamExecutionEnvironment.getExecutionEnvironment());
        StatementSet inserts = tables.createStatementSet();
        for (String statement : args) {
            if (statement.startsWith("INSERT")) {
                inserts.addInsertSql(statement);
            } else {
                tables.executeSql(statement.replace("$(POSTGRES_PASSWORD)", System.getenv().getOrDefault("POSTGRES_PASSWORD", "")));
            }
        }
        inserts.execute();
    }
}
