package dev.waterwheel.launcher.connectors;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.waterwheel.internals.Renaming;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.connector.file.sink.compactor.ConcatFileCompactor;
import org.apache.flink.connector.file.sink.compactor.FileCompactStrategy;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.filesystem.PartFileInfo;
import org.apache.flink.streaming.api.functions.sink.filesystem.bucketassigners.SimpleVersionedStringSerializer;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.CheckpointRollingPolicy;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sinks of graphs that Flink has built. */
class SinksTest {
    private static final Path OUT = new Path("file:/out");

    private static StreamExecutionEnvironment environment() {
        return new StreamExecutionEnvironment(new Configuration()).enableCheckpointing(1000);
    }

    /** Each sink that is not exact, after its limit. */
    private static String judge(StreamExecutionEnvironment env) {
        StreamGraph graph = env.getStreamGraph();
        Connectors.ALL.forEach(connector -> connector.prepareForFence(graph));
        Sinks judged = new Sinks(graph, 0);
        assertEquals(
                judged.limited.stream()
                        .map(sink -> sink.get("limit"))
                        .distinct()
                        .collect(Collectors.toList()),
                judged.limits);
        return Stream.concat(
                        judged.limited.stream().map(sink -> sink.get("limit") + " " + sink.get("name")),
                        judged.repeating.stream().map(name -> "repeats " + name))
                .collect(Collectors.joining("; "));
    }

    private static String judgeJar(Consumer<DataStream<String>> program) {
        StreamExecutionEnvironment env = environment();
        program.accept(env.fromData(List.of("a")));
        return judge(env);
    }

    private static String judgeFiles(FileSink<String> sink) {
        return judgeJar(lines -> lines.sinkTo(sink).name("files").uid("files"));
    }

    private static FileSink.DefaultRowFormatBuilder<String> rows() {
        return FileSink.forRowFormat(OUT, new SimpleStringEncoder<>());
    }

    @Test
    void aFileSinkIsExactIfItRollsAtEachCheckpoint() {
        assertEquals("OpenFile files", judgeFiles(rows().build()));
        assertEquals(
                "",
                judgeFiles(rows().withRollingPolicy(OnCheckpointRollingPolicy.build())
                        .build()));
        assertEquals("", judgeFiles(rows().withRollingPolicy(new AlsoBySize()).build()));
        assertEquals(
                "", judgeFiles(FileSink.<String>forBulkFormat(OUT, out -> null).build()));
    }

    @Test
    void aSinkThatLacksAFieldIsNotKnown() throws Exception {
        assertEquals("", new RollingFiles().call());
        assertEquals(
                "UnknownSink files", new Renaming("connector.file.sink.", "compactStrategy").run(RollingFiles.class));
    }

    public static final class RollingFiles implements Callable<String> {
        @Override
        public String call() {
            return judgeFiles(
                    rows().withRollingPolicy(OnCheckpointRollingPolicy.build()).build());
        }
    }

    @Test
    void otherFileSinksAreNotKnown() {
        FileCompactStrategy strategy = FileCompactStrategy.Builder.newBuilder()
                .enableCompactionOnCheckpoint(1)
                .build();

        assertEquals(
                "UnknownSink files",
                judgeFiles(rows().withRollingPolicy(new OnlyBySize()).build()));
        assertEquals(
                "UnknownSink files",
                judgeFiles(rows().withRollingPolicy(OnCheckpointRollingPolicy.build())
                        .enableCompact(strategy, new ConcatFileCompactor())
                        .build()));
    }

    @Test
    void whatCommitsInItsOwnWayIsNotKnown() {
        assertEquals(
                "UnknownSink own",
                judgeJar(lines -> lines.sinkTo(new TwoPhases()).name("own")));
        assertEquals(
                "UnknownSink lake",
                judgeJar(lines ->
                        lines.transform("lake", Types.STRING, new Lake()).sinkTo(new DiscardingSink<>())));
        assertEquals("UnknownSink lake", judgeJar(lines -> lines.transform("lake", Types.STRING, new Lake())));
        assertEquals(
                "UnknownSink own",
                judgeJar(lines -> lines.map(new Commits())
                        .name("own")
                        .sinkTo(rows().withRollingPolicy(OnCheckpointRollingPolicy.build())
                                .build())));
    }

    @Test
    void aLakeIsNotKnownUnderTheNameOfItsTable() {
        assertEquals(
                "UnknownSink orders",
                judgeJar(lines -> lines.transform("Global Committer : orders", Types.STRING, new Lake())
                        .sinkTo(new PaimonDiscardingSink())
                        .name("end")));
        assertEquals(
                "UnknownSink berg.shop.stock",
                judgeJar(lines -> lines.transform("IcebergFilesCommitter", Types.STRING, new Lake())
                        .sinkTo(new DiscardingSink<>())
                        .name("own-IcebergSink berg.shop.stock")));
    }

    @Test
    void anExactSinkIsNamedToo() {
        StreamExecutionEnvironment env = environment();
        DataStream<String> lines = env.fromData(List.of("a"));
        lines.sinkTo(FileSink.<String>forBulkFormat(OUT, out -> null).build()).name("files");
        lines.print().name("screen");

        assertEquals(Set.of("files", "screen"), Set.copyOf(new Sinks(env.getStreamGraph(), 0).names));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "connector=datagen | format=json | OpenFile files in out",
                "connector=datagen | format=json sink.rolling-policy.rollover-interval=2s | OpenFile files in out",
                "connector=datagen | format=json sink.rolling-policy.rollover-interval=1s | ''",
                "connector=datagen | format=json auto-compaction=true | ''",
                "connector=datagen | format=csv | ''",
                "connector=datagen | format=csv sink.partition-commit.policy.kind=success-file | UnknownSink files in out",
                "connector=datagen number-of-rows=5 | format=csv | CommitsAtEnd files in out",
                "connector=datagen fields.n.kind=sequence fields.n.start=1 fields.n.end=5 | format=csv | CommitsAtEnd files in out",
                "connector=filesystem path=/in format=csv | format=json | OpenFile files in out; CommitsAtEnd files in out",
                "connector=filesystem path=/in format=csv source.monitor-interval=1s | format=csv | ''",
                "connector=datagen | connector=blackhole | ''",
                "connector=datagen | connector=print | repeats dst"
            })
    void tablesAreJudgedByTheirOperators(String source, String sink, String want) {
        StreamExecutionEnvironment env = environment();
        StreamTableEnvironment tables = StreamTableEnvironment.create(env);
        String target = sink.startsWith("format")
                ? "PARTITIONED BY (k) " + with("connector=filesystem path=/out " + sink)
                : with(sink);
        tables.executeSql("CREATE TABLE src (n INT, k INT) " + with(source));
        tables.executeSql("CREATE TABLE dst (n INT, k INT) " + target);
        tables.createStatementSet()
                .addInsertSql("INSERT INTO dst SELECT n + 1, k FROM src")
                .attachAsDataStream();

        assertEquals(want, judge(env));
    }

    private static String with(String options) {
        return "WITH ('" + options.replace("=", "'='").replace(" ", "', '") + "')";
    }

    private static class AlsoBySize extends CheckpointRollingPolicy<String, String> {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean shouldRollOnEvent(PartFileInfo<String> file, String line) throws IOException {
            return file.getSize() > 1000;
        }

        @Override
        public boolean shouldRollOnProcessingTime(PartFileInfo<String> file, long time) {
            return false;
        }
    }

    private static final class OnlyBySize extends AlsoBySize {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean shouldRollOnCheckpoint(PartFileInfo<String> file) {
            return false;
        }
    }

    private static final class TwoPhases extends DiscardingSink<String> implements SupportsCommitter<String> {
        private static final long serialVersionUID = 1L;

        @Override
        public Committer<String> createCommitter(CommitterInitContext context) {
            throw new UnsupportedOperationException("the job does not run");
        }

        @Override
        public SimpleVersionedSerializer<String> getCommittableSerializer() {
            return SimpleVersionedStringSerializer.INSTANCE;
        }
    }

    private static final class PaimonDiscardingSink extends DiscardingSink<String> {
        private static final long serialVersionUID = 1L;
    }

    private static final class Lake extends AbstractStreamOperator<String>
            implements OneInputStreamOperator<String, String> {
        private static final long serialVersionUID = 1L;

        @Override
        public void processElement(StreamRecord<String> line) {}
    }

    private static final class Commits implements MapFunction<String, String>, CheckpointListener {
        private static final long serialVersionUID = 1L;

        @Override
        public String map(String line) {
            return line;
        }

        @Override
        public void notifyCheckpointComplete(long checkpoint) {}
    }
}
