package dev.waterwheel.launcher;

import static dev.waterwheel.internals.FlinkMembers.LIBRARIES;
import static dev.waterwheel.internals.FlinkMembers.LOADER_FACTORY;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.tool.Answer;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent's calls to a real Flink with two TaskManagers. */
@Tag("slow")
class WarmUpTest {
    private static final String WARM_UP = "0000000000000000000000000000face";
    private static final String INITIALIZED = "waterwheel.test.initialized";
    private static final String EDITION = "waterwheel.test.edition";

    /** Tells through system properties that its class was initialized, and from which jar its task reads. */
    public static final class Job implements MapFunction<Long, Long> {
        private static final long serialVersionUID = 1L;

        static {
            System.setProperty(INITIALIZED, "true");
        }

        public static void main(String[] args) throws Exception {
            StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
            env.getCheckpointConfig().disableCheckpointing();
            env.fromSequence(1, 2).map(new Job()).sinkTo(new DiscardingSink<>());
            env.execute();
        }

        @Override
        public Long map(Long number) throws Exception {
            try (InputStream in = Job.class.getResourceAsStream("/edition")) {
                System.setProperty(EDITION, new String(in.readAllBytes(), ISO_8859_1));
            }
            return number;
        }
    }

    private final JobID job = new JobID();

    @TempDir
    Path directory;

    private MiniCluster flink;

    @BeforeEach
    void startFlink() throws Exception {
        System.clearProperty(INITIALIZED);
        System.clearProperty(EDITION);
        Files.createDirectory(directory.resolve("flink-web-upload"));
        writeJar("first");
        Configuration config = Configuration.fromMap(Map.of(
                "rest.bind-address", "127.0.0.1",
                "rest.address", "127.0.0.1",
                "rest.bind-port", "0",
                "web.upload.dir", directory.toString(),
                "jobmanager.scheduler", "adaptive",
                "execution.checkpointing.interval", "1 h",
                "execution.checkpointing.dir",
                        directory.resolve("t1/r2/checkpoints").toUri().toString()));
        flink = new MiniCluster(new MiniClusterConfiguration.Builder()
                .setConfiguration(config)
                .setNumTaskManagers(2)
                .setNumSlotsPerTaskManager(1)
                .build());
        flink.start();
    }

    @AfterEach
    void endFlink() throws Exception {
        flink.close();
    }

    @Test
    void theJobGetsWhatWasLoadedAndNoneOfItRunsBefore() throws Exception {
        warmUp();
        warmUp(); // the agent has missed the answer

        assertTrue(flink.requestJobResult(JobID.fromHexString(WARM_UP)).get().isSuccess());
        assertNull(System.getProperty(INITIALIZED));
        assertNotNull(unusedLoader(0));
        assertNotNull(unusedLoader(1));
        assertFalse(Files.exists(directory.resolve("t1/r2/warm-up")));
        assertFalse(Files.exists(directory.resolve("t1/r2/checkpoints/" + WARM_UP)));

        assertEquals("first", runJob());
        assertNull(unusedLoader(0));
        assertNull(unusedLoader(1));
    }

    @Test
    void aJarThatWasReplacedMeanwhileRunsAsItIsNow() throws Exception {
        warmUp();
        writeJar("the second");

        assertEquals("the second", runJob());
        assertNotNull(unusedLoader(0));
    }

    private void writeJar(String edition) throws Exception {
        String file = Job.class.getName().replace('.', '/') + ".class";
        try (InputStream code = getClass().getClassLoader().getResourceAsStream(file)) {
            Path jar = Packed.jar(
                    directory, Map.of(file, new String(code.readAllBytes(), ISO_8859_1), "edition", edition));
            Files.move(jar, directory.resolve("flink-web-upload/job.jar"), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void warmUp() throws Exception {
        call(
                WarmUp.class,
                WARM_UP,
                Map.of("waterwheel.warm-up.job", job.toHexString(), "waterwheel.warm-up.slots", "2"));
    }

    /** Returns the edition that the tasks have seen. */
    private String runJob() throws Exception {
        call(Launcher.class, job.toHexString(), Map.of());
        assertTrue(flink.requestJobResult(job).get(3, TimeUnit.MINUTES).isSuccess());
        return System.getProperty(EDITION);
    }

    private void call(Class<?> main, String id, Map<String, String> settings) throws Exception {
        String body = Answer.JSON.writeValueAsString(Map.of(
                "entryClass",
                main.getName(),
                "programArgsList",
                List.of(Job.class.getName()),
                "parallelism",
                2,
                "jobId",
                id,
                "flinkConfiguration",
                settings));
        URI run = flink.getRestAddress().get().resolve("/jars/job.jar/run");
        HttpRequest request = HttpRequest.newBuilder(run)
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        HttpResponse<String> answer;
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        do { // Flink answers 503 until it has a leader
            answer = http.send(request, HttpResponse.BodyHandlers.ofString());
        } while (answer.statusCode() == 503 && System.nanoTime() < deadline);
        assertEquals(200, answer.statusCode(), answer.body());
    }

    private Object unusedLoader(int taskManager) {
        Object executor = ((List<?>) fieldOf(flink, "taskManagers")).get(taskManager);
        Object factory = LOADER_FACTORY.get(LIBRARIES.get(executor));
        return ((AtomicReference<?>) fieldOf(factory, "unused")).get();
    }

    private static Object fieldOf(Object owner, String name) {
        return Fields.byName(owner, field -> field.getName().equals(name)).get(name);
    }
}
