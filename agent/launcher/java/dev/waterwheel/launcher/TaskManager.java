package dev.waterwheel.launcher;

import dev.waterwheel.launcher.connectors.Connector;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.departure.DeparturePort;
import dev.waterwheel.launcher.departure.Leader;
import dev.waterwheel.launcher.departure.Termination;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.TaskManagerOptions;
import org.apache.flink.runtime.taskexecutor.TaskManagerRunner;
import org.apache.flink.runtime.taskmanager.Task;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts Flink's TaskManager in a pod. With tasks, it works on after SIGTERM until its JobManager lets it go. */
public final class TaskManager {
    private static final Logger LOG = LoggerFactory.getLogger(TaskManager.class);
    private static final Duration SHUTDOWN_TAKES = Duration.ofSeconds(3);
    private static final Duration ASK_AGAIN = Duration.ofMillis(200);

    private TaskManager() {}

    public static void main(String[] args) throws Exception {
        Connectors.ALL.forEach(Connector::prepareProcess);
        Termination.ofPod().ifPresent(termination -> termination.putOff(killedAt -> stay(args, killedAt)));
        TaskManagerRunner.main(args);
    }

    private static void stay(String[] args, Instant killedAt) {
        if (!hasTasks()) {
            return;
        }
        LOG.info("This pod is to leave. It works on until its JobManager lets it go, at most until {}", killedAt);
        Configuration config;
        Leader leader;
        try {
            config = TaskManagerRunner.loadConfiguration(args);
            leader = Leader.ofTaskManager(config);
        } catch (Exception e) {
            throw new IllegalStateException("Cannot look for the JobManager", e);
        }
        String id = config.get(TaskManagerOptions.TASK_MANAGER_RESOURCE_ID);
        while (Instant.now().plus(SHUTDOWN_TAKES).isBefore(killedAt)) {
            Termination.showSignOfLife();
            try {
                if (DeparturePort.mayLeave(leader.host(), id, Duration.between(Instant.now(), killedAt))) {
                    return;
                }
            } catch (IOException e) {
                // Only a JobManager knows whether others still read from finished tasks. Without one, nobody does.
                if (!hasTasks()) {
                    return;
                }
                Termination.pause(ASK_AGAIN);
            }
        }
    }

    /** Flink's group of task threads would also count those that a program has left behind. */
    private static boolean hasTasks() {
        return Thread.getAllStackTraces().values().stream().anyMatch(TaskManager::isOfTask);
    }

    private static boolean isOfTask(StackTraceElement[] stack) {
        for (StackTraceElement frame : stack) {
            if (frame.getClassName().equals(Task.class.getName())
                    && frame.getMethodName().equals("run")) {
                return true;
            }
        }
        return false;
    }
}
