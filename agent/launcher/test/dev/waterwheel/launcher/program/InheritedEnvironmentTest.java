package dev.waterwheel.launcher.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.waterwheel.launcher.JobManagerProcess;
import dev.waterwheel.launcher.Launcher;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import org.apache.flink.api.common.JobID;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InheritedEnvironmentTest {
    /** Takes its environment in another thread, as Python does, and only while a tool runs. */
    public static final class Threaded {
        private Threaded() {}

        public static void main(String[] args) throws Exception {
            Path signs = Path.of(args[0]);
            Files.createFile(signs.resolve("program"));
            await(signs.resolve("tool"));
            StreamExecutionEnvironment env = inThread(StreamExecutionEnvironment::getExecutionEnvironment)
                    .get();
            Files.createFile(signs.resolve("taken"));
            env.fromSequence(1, 10).print();
            env.execute();
        }
    }

    /** A tool that runs until the program has taken its environment. */
    public static final class SlowTool {
        private SlowTool() {}

        public static void main(String[] args) throws Exception {
            Files.createFile(Path.of(args[0], "tool"));
            await(Path.of(args[0], "taken"));
        }
    }

    @Test
    @Tag("slow")
    void aProgramStartsItsJobWhileAToolRuns(@TempDir Path directory) throws Exception {
        try (JobManagerProcess flink = new JobManagerProcess(directory, List.of())) {
            flink.start(System.getProperty("java.class.path"));
            String job = new JobID().toHexString();
            Map<String, Object> start = Map.of(
                    "entryClass", Launcher.class.getName(),
                    "programArgsList", List.of(Threaded.class.getName(), directory.toString()),
                    "jobId", job);
            FutureTask<HttpResponse<String>> answer = inThread(() -> flink.post("/jars/job.jar/run", start));
            flink.await("the program", () -> Files.exists(directory.resolve("program")));

            flink.post(
                    "/jars/job.jar/plan",
                    Map.of("entryClass", SlowTool.class.getName(), "programArgsList", List.of(directory.toString())));

            assertEquals(200, answer.get().statusCode(), answer.get().body());
            flink.await("the job", () -> flink.get("/jobs/" + job + "/status").matches(".*(CREATED|RUNNING).*"));
        }
    }

    @Test
    void aThreadThatOutlivesItsProgramHasNoEnvironment() throws Exception {
        InheritedEnvironment environments = new InheritedEnvironment();
        ExecutorService pool = Executors.newSingleThreadExecutor();
        environments.set("program");
        assertEquals("program", pool.submit(environments::get).get());

        environments.remove();

        assertNull(pool.submit(environments::get).get());
        pool.shutdown();
    }

    @Test
    void aProgramThatAnotherOneStartsLeavesItsEnvironmentAlone() throws Exception {
        InheritedEnvironment environments = new InheritedEnvironment();
        environments.set("launcher");

        FutureTask<Object> program = inThread(() -> {
            environments.set("program");
            Object seen = inThread(environments::get).get();
            environments.remove();
            return seen;
        });

        assertEquals("program", program.get());
        assertEquals("launcher", environments.get());
    }

    private static <T> FutureTask<T> inThread(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    private static void await(Path sign) throws InterruptedException {
        while (!Files.exists(sign)) {
            Thread.sleep(10);
        }
    }
}
