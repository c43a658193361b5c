package dev.waterwheel.launcher.warmup;

import static dev.waterwheel.internals.FlinkMembers.LIBRARIES;
import static dev.waterwheel.internals.FlinkMembers.SHARED_SERVICES;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.guard.StateGuard;
import dev.waterwheel.launcher.jars.Derived;
import dev.waterwheel.launcher.program.UserCode;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.api.common.JobID;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.configuration.ConfigUtils;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a JobManager has done for its job before the start: it has uploaded the jars, loaded the classes, and planned SQL. No code
 * of the user runs for this, except what a plan of SQL calls. It is only in memory, and a start without it does all that itself.
 */
public final class Preparation {
    private static final Logger LOG = LoggerFactory.getLogger(Preparation.class);

    /** Tells the runner of SQL to keep its plan. */
    private static final String PLAN_AHEAD = "waterwheel.plan-ahead";

    private static final AtomicReference<Preparation> WAITING = new AtomicReference<>();

    /** Of the last check of a jar, whose main() a preparation does not run. */
    private static volatile NeededCode checked = new NeededCode();

    public final UploadedJars jars;

    private final List<Object> inputs;
    private final TaskManagerWarmUp task;

    /** Its class loader has the plan. Null: the program is no SQL. */
    private final PackagedProgram planned;

    private Preparation(List<Object> inputs, UploadedJars jars, TaskManagerWarmUp task, PackagedProgram planned) {
        this.inputs = inputs;
        this.jars = jars;
        this.task = task;
        this.planned = planned;
    }

    public static void noteChecked(StreamGraph graph) {
        checked = NeededCode.of(graph);
    }

    /** Returns what the TaskManagers are to do, which is nothing after a failure. The command is that of {@code Program.start}. */
    public static synchronized TaskManagerWarmUp prepare(
            Cluster cluster, Configuration config, JobID job, String[] command) {
        try {
            PackagedProgram program = UserCode.open(config, command);
            List<Object> inputs = inputsOf(cluster, config, job, command[0]);
            Preparation ready = WAITING.get();
            if (ready == null || !ready.inputs.equals(inputs)) {
                ready = create(cluster, config, job, program, inputs);
                WAITING.set(ready);
            }
            if (ready.planned != program) {
                program.close();
            }
            return ready.task;
        } catch (Exception | LinkageError e) {
            LOG.warn("The start of the job is not prepared, and takes longer", e);
            return TaskManagerWarmUp.nothing();
        }
    }

    private static Preparation create(
            Cluster cluster, Configuration config, JobID job, PackagedProgram program, List<Object> inputs)
            throws IOException {
        boolean isSql = program.getMainClassName().equals(StateGuard.SQL);
        NeededCode code = (isSql ? planAhead(program, config) : checked)
                .withReferences(program.getMainClassName(), program.getUserCodeClassLoader());
        Object dispatcher = cluster.dispatcher();
        UploadedJars jars = UploadedJars.upload(dispatcher, job, config);
        List<URL> classPath = ConfigUtils.decodeListFromConfig(config, PipelineOptions.CLASSPATHS, URL::new);
        Object libraries = LIBRARIES.get(SHARED_SERVICES.get(dispatcher));
        PreparedClassLoader.prepare(libraries, job, jars.keys, classPath, code::loadForJobManager);
        return new Preparation(
                inputs, jars, new TaskManagerWarmUp(job, jars.keys, classPath, code), isSql ? program : null);
    }

    private static NeededCode planAhead(PackagedProgram program, Configuration given) {
        Configuration config = new Configuration(given);
        config.setString(PLAN_AHEAD, "true");
        int parallelism = config.get(CoreOptions.DEFAULT_PARALLELISM);
        try {
            return NeededCode.of((StreamGraph) UserCode.build(program, config, parallelism, true));
        } catch (Exception e) {
            LOG.info("The SQL is planned only at the start", e); // which reports what is wrong with it
            return new NeededCode();
        }
    }

    /**
     * Takes the preparation for a start; null: none fits. It serves one try only: Flink deletes the uploaded jars of a job that
     * it refuses. The configuration must be that of the opened program.
     */
    public static Preparation take(Cluster cluster, Configuration config, JobID job, String entryClass)
            throws IOException {
        Preparation ready = WAITING.getAndSet(null);
        if (ready != null && !ready.inputs.equals(inputsOf(cluster, config, job, entryClass))) {
            LOG.info("The jars or the leader have changed since the warm-up, so the start takes longer");
            return null;
        }
        return ready;
    }

    /** The program to run in place of one that was just opened from the same jars. */
    public PackagedProgram programFor(PackagedProgram opened) {
        if (planned == null) {
            return opened;
        }
        String[] arguments = planned.getArguments(); // the program's own array
        System.arraycopy(opened.getArguments(), 0, arguments, 0, arguments.length);
        opened.close();
        return planned;
    }

    /** All that a preparation depends on. A dispatcher that becomes leader deletes the jars of jobs that it does not have. */
    private static List<Object> inputsOf(Cluster cluster, Configuration config, JobID job, String entryClass)
            throws IOException {
        List<Object> inputs = new ArrayList<>(List.of(cluster.leadership(), job, entryClass));
        for (var option : List.of(PipelineOptions.JARS, PipelineOptions.CLASSPATHS)) {
            List<URL> urls = ConfigUtils.decodeListFromConfig(config, option, URL::new);
            inputs.add(urls.toString());
            for (Path file : Derived.files(urls)) {
                inputs.add(Files.exists(file) ? Derived.versionOf(file) : "");
            }
        }
        return inputs;
    }
}
