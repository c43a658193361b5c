package captured;

import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.cdc.connectors.mysql.source.MySqlSource;
import org.apache.flink.cdc.debezium.JsonDebeziumDeserializationSchema;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Builds the source that a pipeline of Flink CDC has, and prints its rows. The arguments are the port, the user, the tables, and
 * the value of scan.newly-added-table.enabled.
 */
public class Captured {
    public static void main(String[] args) throws Exception {
        MySqlSource<String> source = MySqlSource.<String>builder()
                .hostname("127.0.0.1")
                .port(Integer.parseInt(args[0]))
                .username(args[1])
                .password(System.getenv("PASSWORD"))
                .serverTimeZone("UTC")
                .databaseList(".*")
                .tableList(args[2].split(","))
                .scanNewlyAddedTableEnabled(Boolean.parseBoolean(args[3]))
                .deserializer(new JsonDebeziumDeserializationSchema())
                .build();
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        env.fromSource(source, WatermarkStrategy.noWatermarks(), "MySQL").print();
        env.execute();
    }
}
