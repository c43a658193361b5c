package dev.waterwheel.launcher;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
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

/** Our JobManager as a process on a free port, with an empty program job.jar. */
public final class JobManagerProcess implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Pattern REST = Pattern.compile("Rest endpoint listening at (\\S+)");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path directory;
    private Process jobManager;
    private String endpoint;

    /** Takes further lines of its configuration. */
    public JobManagerProcess(Path directory, List<String> options) throws IOException {
        this.directory = directory;
        List<String> config = new ArrayList<>(List.of(
                "jobmanager.rpc.address: 127.0.0.1",
                "jobmanager.bind-host: 127.0.0.1",
                "rest.address: 127.0.0.1",
                "rest.bind-address: 127.0.0.1",
                "rest.bind-port: '0'",
                "io.tmp.dirs: " + directory,
                "web.tmpdir: " + directory,
                "web.upload.dir: " + directory));
        config.add("execution.checkpointing.dir: file://" + directory.resolve("t1/r1/checkpoints"));
        config.addAll(options);
        Files.write(directory.resolve("config.yaml"), config);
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

    boolean isAlive() {
        return jobManager.isAlive();
    }

    /** Kills the process. It can be started again. */
    @Override
    public void close() {
        if (jobManager != null) {
            jobManager.destroyForcibly().onExit().join();
        }
    }

    public HttpResponse<String> post(String path, Map<String, ?> body) throws IOException, InterruptedException {
        return http.send(
                request("POST", path, Answer.JSON.writeValueAsString(body)), HttpResponse.BodyHandlers.ofString());
    }

    void sendWithoutWaiting(String method, String path, String body) {
        http.sendAsync(request(method, path, body), HttpResponse.BodyHandlers.discarding());
    }

    public void start(String classPath) throws Exception {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of(
                "-Dlog4j.configurationFile=" + directory.resolve("log4j.properties"),
                "-cp",
                classPath,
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
    public String get(String path) throws InterruptedException {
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

    public void await(String what, Callable<Boolean> condition) throws Exception {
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
