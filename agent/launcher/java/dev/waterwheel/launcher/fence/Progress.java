package dev.waterwheel.launcher.fence;

import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.executiongraph.AccessExecutionGraph;

/** What a heartbeat tells of a job's tasks and checkpoints, as flink.Progress. All times are from this JVM's own clock. */
public final class Progress {
    private static final String RUNNING = "running";
    private static final String STARTING = "starting";
    private static final String UNPLACED = "unplaced";

    private static final Set<ExecutionState> WORKING = EnumSet.of(ExecutionState.RUNNING, ExecutionState.FINISHED);
    private static final Set<ExecutionState> WITHOUT_SLOT =
            EnumSet.of(ExecutionState.CREATED, ExecutionState.SCHEDULED);

    private final long checkpointMillis;
    private final LongSupplier clockMillis;
    private String tasks = STARTING;
    private long tasksSince;
    private long checkpointAt;
    private long restedUntil;

    Progress(long checkpointMillis, LongSupplier clockMillis) {
        this.checkpointMillis = checkpointMillis;
        this.clockMillis = clockMillis;
        tasksSince = clockMillis.getAsLong();
        checkpointAt = tasksSince;
        restedUntil = tasksSince;
    }

    void sawJob(AccessExecutionGraph job) {
        Set<ExecutionState> states = EnumSet.noneOf(ExecutionState.class);
        job.getAllExecutionVertices().forEach(task -> states.add(task.getExecutionState()));
        sawTasks(job.getState(), states);
    }

    synchronized void sawTasks(JobStatus status, Set<ExecutionState> states) {
        if (status.isTerminalState()) {
            return; // the last heartbeat tells what came before the end
        }
        String now = describeTasks(status, states);
        if (!now.equals(tasks)) {
            tasks = now;
            tasksSince = clockMillis.getAsLong();
        }
    }

    /** The delay of a restart counts as a start: Flink asks for TaskManagers only after it. */
    private static String describeTasks(JobStatus status, Set<ExecutionState> states) {
        if (status != JobStatus.CREATED && status != JobStatus.RUNNING) {
            return STARTING;
        }
        if (status == JobStatus.CREATED || WITHOUT_SLOT.containsAll(states)) {
            return UNPLACED;
        }
        return WORKING.containsAll(states) ? RUNNING : STARTING;
    }

    /** Without an answer it is not known that the tasks still wait. Its checkpoints show whether the job works. */
    synchronized void sawNoAnswer() {
        if (tasks.equals(UNPLACED)) {
            tasksSince = clockMillis.getAsLong();
        }
    }

    public synchronized void sawCheckpoint() {
        checkpointAt = clockMillis.getAsLong();
    }

    /** No checkpoint was due until now, so a witness counts the missing ones from here. */
    public synchronized void sawRest() {
        restedUntil = clockMillis.getAsLong();
    }

    /** An outage of the storage can end TaskManagers in any cluster, so the wait for new ones counts from its end. */
    synchronized void sawStorageError() {
        tasksSince = clockMillis.getAsLong();
    }

    synchronized Map<String, Object> report() {
        long now = clockMillis.getAsLong();
        return Map.of(
                "tasks",
                tasks,
                "tasksFor",
                now - tasksSince,
                "sinceCheckpoint",
                now - checkpointAt,
                "checkpointEvery",
                checkpointMillis + Math.max(0, restedUntil - checkpointAt));
    }
}
