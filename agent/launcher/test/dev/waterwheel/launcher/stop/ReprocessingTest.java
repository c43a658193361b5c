package dev.waterwheel.launcher.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource;
import org.apache.flink.streaming.api.datastream.AsyncDataStream;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.async.AsyncFunction;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.junit.jupiter.api.Test;

class ReprocessingTest {
    private final StreamExecutionEnvironment env = new StreamExecutionEnvironment();

    static final class OwnSource extends NumberSequenceSource {
        private static final long serialVersionUID = 1L;

        OwnSource() {
            super(0, 1);
        }
    }

    private <T> String harmOf(DataStream<T> rows) {
        rows.sinkTo(new DiscardingSink<>());
        return Reprocessing.harmIn(env.getStreamGraph());
    }

    @Test
    void onlyASourceThatIsListedRewinds() {
        assertEquals("", harmOf(env.fromSequence(0, 1)));
        assertEquals("UnknownSource", harmOf(env.socketTextStream("localhost", 1)));
        assertEquals("UnknownSource", harmOf(env.fromSource(new OwnSource(), WatermarkStrategy.noWatermarks(), "own")));
    }

    @Test
    void theSourcesOfTablesAreFound() {
        StreamTableEnvironment tables = StreamTableEnvironment.create(env);
        tables.executeSql("CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen')");
        assertEquals("", harmOf(tables.toDataStream(tables.sqlQuery("SELECT n FROM numbers UNION ALL VALUES (1)"))));
    }

    @Test
    void asyncIoRepeatsItsCalls() {
        AsyncFunction<Long, Long> call = (number, result) -> result.complete(List.of(number));
        assertEquals(
                "AsyncIO",
                harmOf(AsyncDataStream.orderedWait(env.fromSequence(0, 1), call, 1, TimeUnit.SECONDS)
                        .returns(Types.LONG)));
    }
}
