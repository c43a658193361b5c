package dev.waterwheel.launcher.connectors.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.JobManagerProcess;
import dev.waterwheel.launcher.Launcher;
import dev.waterwheel.launcher.Sources;
import dev.waterwheel.launcher.tool.Answer;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A connector that the launcher has never heard of, in a JobManager that is asked as the agent asks it. */
@Tag("slow")
class AddedSourceTest {
    private final String job = new JobID().toHexString();

    @TempDir
    Path directory;

    /** Reads a journal, and a source that no connector knows. */
    public static final class Program {
        public static void main(String[] args) throws Exception {
            StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
            read(env, new Journal(args[0]), "journal");
            read(env, new Stranger(), "stranger");
            env.executeAsync();
        }
    }

    private static final class Stranger extends NumberSequenceSource {
        private static final long serialVersionUID = 1L;

        Stranger() {
            super(0, 1);
        }
    }

    private static void read(StreamExecutionEnvironment env, NumberSequenceSource source, String name) {
        env.setParallelism(1).enableCheckpointing(3_600_000);
        env.fromSource(source, WatermarkStrategy.noWatermarks(), name).uid(name).sinkTo(new DiscardingSink<>());
    }

    @Test
    @Timeout(300)
    void theAgentIsToldOfItsLostPositionAndItsEnd() throws Exception {
        String journal = Files.writeString(directory.resolve("journal"), "0 10").toString();
        String savepoint = readTenRecords(journal);
        Files.writeString(Path.of(journal), "25 40");

        try (JobManagerProcess flink = new JobManagerProcess(directory, List.of())) {
            flink.start(System.getProperty("java.class.path"));
            Map<String, Object> start = Map.of(
                    "entryClass",
                    Launcher.class.getName(),
                    "programArgsList",
                    List.of(Program.class.getName(), journal),
                    "savepointPath",
                    savepoint,
                    "jobId",
                    job);
            HttpResponse<String> started = flink.post("/jars/job.jar/run", start);
            assertEquals(200, started.statusCode(), started.body());
            flink.await(
                    "the answer of the journal",
                    () -> !askSources(flink, job).path("asking").asBoolean(true));

            // Of the stranger, the agent is told neither a position nor an end. It takes both for not known.
            JsonNode sources = askSources(flink, job).get("sources");
            assertEquals(1, sources.size(), sources.toString());
            JsonNode told = sources.get(0);
            assertEquals("Source: journal", told.get("operator").asText());
            assertFalse(told.get("anew").asBoolean());
            assertEquals("JournalCut", told.at("/gap/cause").asText());
            assertEquals(journal, told.at("/gap/origin").asText());
            assertEquals(15, told.at("/gap/count").asLong());
            String vertex = told.get("vertex").asText();
            assertEquals(Answer.JSON.valueToTree(Map.of(vertex, 40)), askSources(flink, job, "ends"));
            assertTrue(flink.get("/jobs/" + job).contains(vertex), "the agent finds the source by its vertex");
        }
    }

    /** Returns the savepoint after them. */
    private String readTenRecords(String journal) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.createLocalEnvironment();
        read(env, new Journal(journal), "journal");
        JobClient client = env.executeAsync();
        while (Journal.sent < 10) {
            Thread.sleep(50);
        }
        String target = directory.resolve("savepoints").toUri().toString();
        return client.stopWithSavepoint(false, target, SavepointFormatType.CANONICAL)
                .get();
    }

    private static JsonNode askSources(JobManagerProcess flink, String... args) throws Exception {
        String plan = flink.get(
                "/jars/job.jar/plan?entry-class=" + Sources.class.getName() + "&programArg=" + String.join(",", args));
        return Answer.JSON.readTree(Answer.JSON.readTree(plan).at("/plan/name").asText());
    }
}
