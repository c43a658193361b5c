package dev.waterwheel.launcher;

import static dev.waterwheel.internals.FlinkMembers.REQUEST_JOB;

import dev.waterwheel.internals.Misfit;
import dev.waterwheel.launcher.fence.NextJob;
import dev.waterwheel.launcher.files.Fetch;
import dev.waterwheel.launcher.files.OwnFiles;
import dev.waterwheel.launcher.session.FencedSession;
import dev.waterwheel.launcher.state.Metadata;
import dev.waterwheel.launcher.storage.Snapshots;
import dev.waterwheel.launcher.tool.Answer;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.JobID;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.executiongraph.AccessExecutionGraph;
import org.apache.flink.runtime.executiongraph.AccessExecutionVertex;
import org.apache.flink.runtime.taskmanager.TaskManagerLocation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the TaskManagers fetch a checkpoint for the job that was checked last, and answers how far they are. Takes the path of the
 * checkpoint, or of a directory whose newest counts. For a rescale in place it also takes the id of the job. Obstacles have the
 * words of flink.SwitchObstacle.
 */
public final class FetchAhead {
    private static final Logger LOG = LoggerFactory.getLogger(FetchAhead.class);

    private FetchAhead() {}

    public static void main(String[] args) throws Exception {
        NextJob job = NextJob.checked;
        if (job == null || !job.setup.files.isEmpty()) {
            Answer.give(Map.of("obstacle", job == null ? "Unchecked" : job.setup.files));
            return;
        }
        Map<String, Object> answer = new HashMap<>(Map.of("commits", job.setup.commits));
        try {
            answer.putAll(fetch(job, args[0], args.length > 1 ? tasksOf(args[1]) : Map.of()));
        } catch (Misfit | NullPointerException | ClassCastException | LinkageError e) {
            LOG.warn("No state can be fetched with this build of Flink", e);
            answer.put("obstacle", "FlinkBuild");
        } catch (Exception e) {
            LOG.warn("The state was not fetched", e); // Flink logs no failure of a tool
            throw e;
        }
        Answer.give(answer);
    }

    private static Map<String, Object> fetch(NextJob job, String checkpoint, Map<String, List<String>> present)
            throws Exception {
        Collection<OperatorState> state = Metadata.read(checkpointAt(checkpoint), FetchAhead.class.getClassLoader())
                .getOperatorStates();
        return Fetch.start(
                FencedSession.resourceManager(), new OwnFiles(job.setup.directory), state, job.layout, present);
    }

    private static String checkpointAt(String address) throws IOException {
        Path path = new Path(address);
        Path checkpoint = Snapshots.number(path) >= 0 ? path : Snapshots.newestCheckpoint(path);
        if (checkpoint == null) {
            throw new FileNotFoundException("There is no complete checkpoint in " + address);
        }
        return checkpoint.toString();
    }

    private static Map<String, List<String>> tasksOf(String job) throws Exception {
        AccessExecutionGraph graph = FencedSession.askDispatcher(REQUEST_JOB, JobID.fromHexString(job));
        Map<String, List<String>> taskManagers = new HashMap<>();
        graph.getAllVertices().forEach((id, vertex) -> {
            List<String> ofTasks = new ArrayList<>();
            for (AccessExecutionVertex task : vertex.getTaskVertices()) {
                TaskManagerLocation at = task.getCurrentAssignedResourceLocation();
                ofTasks.add(at == null ? "" : at.getResourceID().getResourceIdString());
            }
            taskManagers.put(id.toHexString(), ofTasks);
        });
        return taskManagers;
    }
}
