package dev.waterwheel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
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
    private static final String WARM_UP = "0000000000000000000000000000face";

    @TempDir
    Path directory;

    private ZooKeeperServer zooKeeper;
    private ServerCnxnFactory connections;
    private JobManagerProcess flink;

    @BeforeEach
    void prepare() throws Exception {
        java.io.File data =
                Files.createDirectory(directory.resolve("zookeeper")).toFile();
        zooKeeper = new ZooKeeperServer(data, data, 3000);
        connections = ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
        connections.startup(zooKeeper);
        flink = new JobManagerProcess(
                directory,
                List.of(
                        "execution.checkpointing.interval: 1 h",
                        "high-availability.type: zookeeper",
                        "high-availability.zookeeper.quorum: 127.0.0.1:" + connections.getLocalPort(),
                        "high-availability.storageDir: file://" + directory.resolve("ha"),
                        "job-result-store.storage-path: file://" + directory.resolve("jobs"),
                        "job-result-store.delete-on-commit: false",
                        "application-result-store.storage-path: file://" + directory.resolve("applications")));
    }

    @AfterEach
    void endProcesses() {
        flink.close();
        connections.shutdown();
    }

    /** Flink 2.3 writes the result of a job, and then that of its application. Older ones have only the first. */
    @Test
    void comesBackAfterTheStorageFailedAtTheEndOfAJob() throws Exception {
        flink.start(classPathWithoutTests());
        Path applications = directory.resolve("applications");
        FileUtils.deleteDirectory(applications.toFile());
        Files.createFile(applications); // nothing can be written below it

        String warmUp = "{\"entryClass\":\"" + WarmUp.class.getName() + "\",\"jobId\":\"" + WARM_UP + "\"}";
        flink.sendWithoutWaiting("POST", "/jars/job.jar/run", warmUp);
        flink.await(
                "the warm-up job",
                () -> !flink.isAlive()
                        || flink.get("/jobs/" + WARM_UP + "/status").matches(".*(CREATED|RUNNING|CANCEL).*"));
        // Without a TaskManager it would give up only after 10 s.
        flink.sendWithoutWaiting("PATCH", "/jobs/" + WARM_UP, "");
        Path clean = directory.resolve("jobs/" + WARM_UP + ".json");
        flink.await("its result", () -> !flink.isAlive() || Files.exists(clean));
        killJobManager();
        Files.delete(applications);

        flink.start(classPathWithoutTests());

        flink.await("the cleanup of the job", () -> Files.exists(clean));
        assertFalse(
                flink.get("/jobs/overview").matches(".*(INITIALIZING|CREATED|RUNNING)\".*"),
                "the job must not run again");
        String tool = "/jars/job.jar/plan?entry-class=" + Version.class.getName();
        flink.await("the answer of a tool", () -> flink.get(tool).contains("\"plan\""));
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
        flink.start(classPathWithoutTests());
        String job = new JobID().toHexString();
        Map<String, Object> start = Map.of(
                "entryClass", Launcher.class.getName(),
                "programArgsList", List.of(KeyedProgram.class.getName()),
                "jobId", job);
        HttpResponse<String> answer = flink.post("/jars/keyed.jar/run", start);
        assertEquals(200, answer.statusCode(), answer.body());
        Callable<Boolean> waitsForSlots =
                () -> flink.get("/jobs/" + job + "/status").matches(".*(CREATED|RUNNING).*");
        flink.await("the job", waitsForSlots);
        killJobManager();

        flink.start(classPathWithoutTests());

        flink.await("the job in the second JobManager", waitsForSlots);
    }

    private void killJobManager() {
        flink.close();
        new ArrayList<>(zooKeeper.getZKDatabase().getSessions()).forEach(zooKeeper::expire);
    }

    private static String classPathWithoutTests() {
        return Stream.of(System.getProperty("java.class.path").split(":"))
                .filter(entry -> !entry.endsWith("test-classes"))
                .collect(Collectors.joining(":"));
    }
}
