import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;

/** Writes the result of a query to the file that its argument names. */
public class Tables {
    public static void main(String[] args) throws Exception {
        String out = args[0];
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        StreamTableEnvironment tables = StreamTableEnvironment.create(env);
        tables.toDataStream(tables.sqlQuery("SELECT UPPER(word) FROM (VALUES ('planned')) AS words(word)"))
                .map(row -> Files.writeString(Path.of(out), row.<String>getFieldAs(0)).toString())
                .print();
        env.executeAsync();
    }
}
