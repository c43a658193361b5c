package dev.waterwheel.launcher;

import static dev.waterwheel.internals.FlinkMembers.RUN_PYTHON;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.program.JavaText;
import dev.waterwheel.launcher.program.UserCode;
import dev.waterwheel.launcher.tool.Answer;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.client.program.ProgramAbortException;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.util.ExceptionUtils;

/**
 * The program of a job that is written in Python. Its text is among the job's files. Flink's own driver runs it, by way of
 * run.py, which says where it fails. The arguments are the program's.
 */
public final class Python {
    private static final String RUNNER = "run.py";

    /** The name of the program among the job's files. */
    private static final String PROGRAM = "__main__.py";

    /** What Flink's driver says of a process that a signal ended. */
    private static final Pattern KILLED = Pattern.compile("Python process exits with code: (1(?:29|[3-9][0-9]))\\b");

    private Python() {}

    public static void main(String[] args) throws Throwable {
        Path work = Files.createTempDirectory("waterwheel-python");
        Path runner = work.resolve(RUNNER);
        Path failure = work.resolve("failure.json");
        try (InputStream in = Python.class.getResourceAsStream(RUNNER)) {
            Files.copy(in, runner);
        }
        String check = StreamExecutionEnvironment.getExecutionEnvironment().getConfiguration().toMap().getOrDefault(UserCode.IS_CHECKED, "false");
        List<String> all = new ArrayList<>(List.of("-py", runner.toString(), failure.toString(), check, Path.of(System.getenv(UserCode.FILES), PROGRAM).toString()));
        all.addAll(Arrays.asList(args));
        try {
            RUN_PYTHON.invoke(RUN_PYTHON.ownerIn(Thread.currentThread().getContextClassLoader()), (Object) all.toArray(new String[0]));
        } catch (Throwable e) { // Flink ends a check with an Error
            throw told(failure, e);
        } finally {
            for (Path file : List.of(runner, failure, work)) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Somebody who ends this JVM may have ended Python an instant before. */
    private static Throwable killed(Throwable thrown) throws InterruptedException {
        Matcher code = KILLED.matcher(ExceptionUtils.stringifyException(thrown));
        if (!code.find()) {
            return thrown;
        }
        for (int i = 0; i < 50 && !Cluster.isEnding(); i++) {
            Thread.sleep(100);
        }
        int signal = Integer.parseInt(code.group(1)) - 128;
        return new IllegalStateException("The Python process of the program was ended by signal " + signal
                + (signal == 9 ? ": it may need more memory than spec.jobManager.memory leaves it" : ""), thrown);
    }

    /**
     * What Python says of a failure. What Flink's driver throws itself is that of the job, or names nothing: then the place of
     * execute() in the program helps nobody.
     */
    private static Throwable told(Path failure, Throwable thrown) throws Exception {
        if (!Files.exists(failure)) {
            return killed(thrown);
        }
        if (!(thrown instanceof ProgramAbortException)) {
            return thrown;
        }
        JsonNode said = Answer.JSON.readTree(failure.toFile());
        String java = said.path("java").asText();
        if (java.contains(ProgramAbortException.class.getName())) {
            return thrown; // Flink wanted the plan alone
        }
        String place = "spec.python: line " + said.path("line").asInt() + ", column " + said.path("column").asInt() + ": ";
        if (java.isEmpty()) {
            return new PythonException(place + said.path("message").asText(), null);
        }
        JavaText cause = JavaText.of(java);
        return new PythonException(place + cause.telling(), cause);
    }
}
