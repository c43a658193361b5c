package dev.waterwheel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.api.common.JobID;
import org.apache.flink.shaded.zookeeper3.org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.flink.shaded.zookeeper3.org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.flink.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A JobManager process with high availability. It keeps results in files as on Kubernetes; ZooKeeper elects its leader. */
@Tag("slow")
class JobManagerRestartTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String WARM_UP = "0000000000000000000000000000face";
    private static final Pattern REST = Pattern.compile("Rest endpoint listening at (\\S+)");

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    private ZooKeeperServer zooKeeper;
    private ServerCnxnFactory connections;
    private Process jobManager;
    private String endpoint;

    @BeforeEach
    void prepare() throws Exception {
        java.io.File data =
                Files.createDirectory(directory.resolve("zookeeper")).toFile();
        zooKeeper = new ZooKeeperServer(data, data, 3000);
        connections = ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
        connections.startup(zooKeeper);
        Files.write(
                directory.resolve("config.yaml"),
                List.of(
                        "jobmanager.rpc.address: 127.0.0.1",
                        "jobmanager.bind-host: 127.0.0.1",
                        "rest.address: 127.0.0.1",
                        "rest.bind-address: 127.0.0.1",
                        "rest.bind-port: '0'",
                        "io.tmp.dirs: " + directory,
                        "web.tmpdir: " + directory,
                        "web.upload.dir: " + directory,
                        "execution.checkpointing.interval: 1 h",
                        "execution.checkpointing.dir: file://" + directory.resolve("t1/r1/checkpoints"),
                        "high-availability.type: zookeeper",
                        "high-availability.zookeeper.quorum: 127.0.0.1:" + connections.getLocalPort(),
                        "high-availability.storageDir: file://" + directory.resolve("ha"),
                        "job-result-store.storage-path: file://" + directory.resolve("jobs"),
                        "job-result-store.delete-on-commit: false",
                        "application-result-store.storage-path: file://" + directory.resolve("applications")));
        Files.write(
                directory.resolve("log4j.properties"),
                List.of(
                        "rootLogger.level = INFO",
                        "rootLogger.appenderRef.out.ref = out",
                        "appender.out.type = Console",
                        "appender.out.name = out"));
        Path jar = Files.createDirectory(directory.resolve("flink-web-upload")).resolve("job.jar");
        new JarOutputStream(Files.newOutputStream(jar), new Manifest()).close();
    }

    @AfterEach
    void endProcesses() throws InterruptedException {
        jobManager.destroyForcibly().waitFor();
        connections.shutdown();
    }

    /** Flink 2.3 writes the result of a job, and then that of its application. Older ones have only the first. */
    @Test
    void comesBackAfterTheStorageFailedAtTheEndOfAJob() throws Exception {
        startJobManager();
        Path applications = directory.resolve("applications");
        FileUtils.deleteDirectory(applications.toFile());
        Files.createFile(applications); // nothing can be written below it

        String warmUp = "{\"entryClass\":\"" + WarmUp.class.getName() + "\",\"jobId\":\"" + WARM_UP + "\"}";
        http.sendAsync(request("POST", "/jars/job.jar/run", warmUp), HttpResponse.BodyHandlers.discarding());
        await(
                "the warm-up job",
                () -> !jobManager.isAlive()
                        || get("/jobs/" + WARM_UP + "/status").matches(".*(CREATED|RUNNING|CANCEL).*"));
        // Without a TaskManager it would give up only after 10 s.
        http.sendAsync(request("PATCH", "/jobs/" + WARM_UP, ""), HttpResponse.BodyHandlers.discarding());
        Path clean = directory.resolve("jobs/" + WARM_UP + ".json");
        await("its result", () -> !jobManager.isAlive() || Files.exists(clean));
        killJobManager();
        Files.delete(applications);

        startJobManager();

        await("the cleanup of the job", () -> Files.exists(clean));
        assertFalse(
                get("/jobs/overview").matches(".*(INITIALIZING|CREATED|RUNNING)\".*"), "the job must not run again");
        String tool = "/jars/job.jar/plan?entry-class=" + Version.class.getName();
        await("the answer of a tool", () -> get(tool).contains("\"plan\""));
    }

    /** Flink reads a saved graph before it has the job's jars. */
    @Test
    void bringsBackAJobWhoseCodeIsOnlyInItsJar() throws Exception {
        String file = KeyedProgram.class.getName().replace('.', '/') + ".class";
        try (InputStream code = getClass().getClassLoader().getResourceAsStream(file)) {
            Path jar =
                    Packed.jar(directory, Map.of(file, new String(code.readAllBytes(), StandardCharsets.ISO_8859_1)));
            Files.move(jar, directory.resolve("flink-web-upload/keyed.jar"));
        }
        startJobManager();
        String job = new JobID().toHexString();
        String start = Answer.JSON.writeValueAsString(Map.of(
                "entryClass", Launcher.class.getName(),
                "programArgsList", List.of(KeyedProgram.class.getName()),
                "jobId", job));
        HttpResponse<String> answer =
                http.send(request("POST", "/jars/keyed.jar/run", start), HttpResponse.BodyHandlers.ofString());
        assertEquals(200, answer.statusCode(), answer.body());
        Callable<Boolean> waitsForSlots = () -> get("/jobs/" + job + "/status").matches(".*(CREATED|RUNNING).*");
        await("the job", waitsForSlots);
        killJobManager();

        startJobManager();

        await("the job in the second JobManager", waitsForSlots);
    }

    private void killJobManager() throws InterruptedException {
        jobManager.destroyForcibly().waitFor();
        new ArrayList<>(zooKeeper.getZKDatabase().getSessions()).forEach(zooKeeper::expire);
    }

    private static String classPathWithoutTests() {
        return Stream.of(System.getProperty("java.class.path").split(":"))
                .filter(entry -> !entry.endsWith("test-classes"))
                .collect(Collectors.joining(":"));
    }

    private void startJobManager() throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of(
                "-Dlog4j.configurationFile=" + directory.resolve("log4j.properties"),
                "-cp",
                classPathWithoutTests(),
                JobManager.class.getName(),
                "--configDir",
                directory.toString()));
        jobManager = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        await("the REST API", () -> {
            Matcher listening = REST.matcher(log());
            endpoint = listening.find() ? "http://" + listening.group(1) : null;
            return endpoint != null && get("/overview").contains("slots-total");
        });
    }

    /** Empty: there was no answer. */
    private String get(String path) throws InterruptedException {
        try {
            return http.send(request("GET", path, ""), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException e) {
            return "";
        }
    }

    private HttpRequest request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create(endpoint + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(LIMIT)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        long began = System.nanoTime();
        for (boolean alive = jobManager.isAlive(); !condition.call(); alive = jobManager.isAlive()) {
            assertTrue(
                    alive && System.nanoTime() - began < LIMIT.toNanos(), "Waited in vain for " + what + ":\n" + log());
            LockSupport.parkNanos(100_000_000);
        }
    }

    private String log() throws IOException {
        return new String(Files.readAllBytes(directory.resolve("log")), StandardCharsets.UTF_8);
    }
}
