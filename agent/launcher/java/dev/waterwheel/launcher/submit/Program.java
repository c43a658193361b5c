package dev.waterwheel.launcher.submit;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.JobIds;
import dev.waterwheel.launcher.connectors.Claims;
import dev.waterwheel.launcher.guard.StateGuard;
import dev.waterwheel.launcher.program.Exit;
import dev.waterwheel.launcher.program.UserCode;
import dev.waterwheel.launcher.warmup.Preparation;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.flink.api.common.JobID;
import org.apache.flink.client.ClientUtils;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.client.program.ProgramInvocationException;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.DeploymentOptions;
import org.apache.flink.util.ExceptionUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The program of this JobManager, whose main() runs as in Flink's application mode. There is one at a time. */
public final class Program {
    private static final Logger LOG = LoggerFactory.getLogger(Program.class);
    private static final int MOST_TEXT = 100_000;

    /** What became of main() and the jobs that it handed in: it may end before them. */
    enum Main {
        RUNNING,
        FINISHED,
        FAILED
    }

    private static Program last;

    private final JobID run;
    private final Jobs jobs;
    private final CompletableFuture<JobID> first = new CompletableFuture<>();
    private final MainRecord record;
    private Main main = Main.RUNNING;
    private Throwable cause;

    private Program(Cluster cluster, Configuration config, JobID run, String[] command, boolean again) {
        this.run = run;
        record = new MainRecord(config, run);
        jobs = new Jobs(cluster, run, again, new StateGuard(config, command), first, () -> record.write(answer()));
    }

    /** The program that was started last, null when this JobManager has started none. */
    public static synchronized Program last() {
        return last;
    }

    /**
     * Starts main(). Called again while main() is at work, or after it handed in its first job, it returns the same program:
     * the agent asks again when it missed an answer. The command is the entry class, followed by the arguments.
     */
    public static synchronized Program start(Cluster cluster, Configuration config, String[] command, boolean again) throws Exception {
        JobID run = JobIds.idOf(config);
        if (last == null || !last.run.equals(run) || last.first.isCompletedExceptionally()) {
            Program next = new Program(cluster, config, run, command, again);
            PackagedProgram opened = UserCode.open(config, command);
            Preparation prepared = Preparation.take(cluster, config, run, command[0]);
            PackagedProgram program = prepared == null ? opened : prepared.programFor(opened);
            next.jobs.uploaded = prepared == null ? null : prepared.jars;
            last = next;
            Cluster.daemon(() -> next.run(config, program), "main() of the program").start();
        }
        return last;
    }

    /**
     * Waits for the first job. Fails as main() failed when there is none. A call that asks for the job's claims fails with them,
     * and a call that does not ask grants them.
     */
    public JobID firstJob(Configuration call) throws Exception {
        if (!Claims.areAsked(call)) {
            jobs.granted.complete(null);
        }
        try {
            CompletableFuture.anyOf(first, jobs.open).get();
            if (!first.isDone() && !jobs.granted.isDone()) {
                throw jobs.open.get();
            }
            return first.get();
        } catch (ExecutionException e) {
            ExceptionUtils.rethrowException(e.getCause());
            throw e;
        }
    }

    private void run(Configuration config, PackagedProgram program) {
        config.set(DeploymentOptions.ATTACHED, true);
        config.set(DeploymentOptions.SHUTDOWN_IF_ATTACHED, false);
        try {
            Exit.guard(() -> ClientUtils.executeProgram(jobs, config, program, false, true));
            jobs.await(program.getUserCodeClassLoader());
            end(Main.FINISHED, null);
        } catch (Throwable t) {
            end(Main.FAILED, t);
        }
        // The program's class loader stays open: threads that main() started may still use it.
    }

    private void end(Main how, Throwable why) {
        if (why != null && Cluster.isEnding()) {
            return; // what a JVM ends as it ends itself says nothing about the program
        }
        if (why != null && jobs.areSuspended()) {
            forget(why);
            return;
        }
        synchronized (this) {
            main = how;
            cause = why;
        }
        record.write(answer());
        if (why != null) {
            LOG.error("main() of the program failed", why);
        }
        jobs.close(why != null);
        first.completeExceptionally(why != null ? why : new ProgramInvocationException(
                "The program contains no execute() calls: its main() ended without a Flink job."));
    }

    /** A lost lease makes main() fail while it waits for a job. The JobManager then goes on as one that was restarted. */
    private void forget(Throwable why) {
        LOG.info("main() of the program has lost its jobs with the lease: {}", why.toString());
        synchronized (Program.class) {
            if (last == this) {
                last = null;
            }
        }
        jobs.close(false);
        first.completeExceptionally(why);
    }

    /** What the agent is told of a program; null is one that this JobManager has not started. */
    public static Map<String, Object> answer(Program program) {
        return program == null ? Map.of("main", "none", "jobs", List.of()) : program.answer();
    }

    private synchronized Map<String, Object> answer() {
        Map<String, Object> answer = new HashMap<>();
        answer.put("main", main.name().toLowerCase(Locale.ROOT));
        answer.put("jobs", jobs.ids().stream().map(Object::toString).collect(Collectors.toList()));
        if (cause != null) {
            String text = ExceptionUtils.stringifyException(cause);
            answer.put("failure", text.substring(0, Math.min(text.length(), MOST_TEXT)));
        }
        return answer;
    }
}
