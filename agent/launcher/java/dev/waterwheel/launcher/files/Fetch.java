package dev.waterwheel.launcher.files;

import static dev.waterwheel.internals.FlinkMembers.REGISTERED_TASK_MANAGERS;
import static dev.waterwheel.internals.FlinkMembers.RPC_SERVER;
import static dev.waterwheel.internals.FlinkMembers.SLOT_MANAGER;
import static dev.waterwheel.internals.FlinkMembers.TASK_MANAGER_TRACKER;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.resourcemanager.slotmanager.TaskManagerInfo;
import org.apache.flink.runtime.rpc.MainThreadExecutable;
import org.apache.flink.runtime.rpc.RpcEndpoint;
import org.apache.flink.runtime.state.IncrementalRemoteKeyedStateHandle;
import org.apache.flink.runtime.state.KeyGroupRange;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;
import org.apache.flink.runtime.state.KeyedStateHandle;
import org.apache.flink.waterwheel.CacheGateway;

/** Tells each TaskManager which files of a checkpoint its next tasks need, and asks how far it is. */
public final class Fetch {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private Fetch() {}

    /**
     * The result is the answer for the agent. The TaskManagers go on by themselves.
     *
     * @param present the TaskManager of each task that runs here, by the id of its vertex
     */
    public static Map<String, Object> start(
            RpcEndpoint resourceManager,
            OwnFiles files,
            Collection<OperatorState> checkpoint,
            Layout layout,
            Map<String, List<String>> present)
            throws Exception {
        if (!files.canBorrow(OwnFiles.keyedStateOf(checkpoint))) {
            return Map.of("obstacle", "OtherStorage");
        }
        Map<String, Integer> slots = new LinkedHashMap<>();
        Map<String, String> addresses = new HashMap<>();
        for (TaskManagerInfo info : taskManagersOf(resourceManager)) {
            String id = info.getTaskExecutorConnection().getResourceID().getResourceIdString();
            slots.put(id, info.getDefaultNumSlots());
            addresses.put(
                    id,
                    info.getTaskExecutorConnection().getTaskExecutorGateway().getAddress());
        }
        Homes homes = new Homes(layout, slots, present);
        Placement.expect(homes);
        List<CompletableFuture<Object>> answers = new ArrayList<>();
        filesByHome(checkpoint, layout, homes)
                .forEach((home, wanted) -> answers.add(resourceManager
                        .getRpcService()
                        .connect(CacheEndpoint.beside(addresses.get(home)), CacheGateway.class)
                        .thenCompose(cache -> cache.want(new ArrayList<>(wanted.values())))));
        FetchProgress all = new FetchProgress();
        for (CompletableFuture<Object> answer : answers) {
            all.add((FetchProgress) answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
        return all.answer();
    }

    /** In the order in which Flink gives their slots to a job. */
    private static List<TaskManagerInfo> taskManagersOf(RpcEndpoint resourceManager) throws Exception {
        Object tracker = TASK_MANAGER_TRACKER.get(SLOT_MANAGER.get(resourceManager));
        return ((MainThreadExecutable) RPC_SERVER.get(resourceManager))
                .callAsync(
                        () -> new ArrayList<>(REGISTERED_TASK_MANAGERS.<Collection<TaskManagerInfo>>call(tracker)),
                        TIMEOUT)
                .get();
    }

    static Map<String, Map<Path, StateFile>> filesByHome(
            Collection<OperatorState> checkpoint, Layout layout, Homes homes) {
        Map<String, OperatorState> states = new HashMap<>();
        checkpoint.forEach(state -> states.put(state.getOperatorID().toHexString(), state));
        Map<String, Map<Path, StateFile>> files = new HashMap<>();
        for (Layout.Operator operator : layout.operators) {
            OperatorState state = states.getOrDefault(operator.stateId, states.get(operator.id));
            if (state == null) {
                continue;
            }
            int groups = state.getMaxParallelism();
            int tasks = Math.min(operator.parallelism, groups);
            for (KeyedStateHandle handle : OwnFiles.keyedStateOf(List.of(state))) {
                KeyGroupRange range = handle.getKeyGroupRange();
                int first = KeyGroupRangeAssignment.computeOperatorIndexForKeyGroup(
                        groups, tasks, range.getStartKeyGroup());
                int last =
                        KeyGroupRangeAssignment.computeOperatorIndexForKeyGroup(groups, tasks, range.getEndKeyGroup());
                for (int task = first; task <= last; task++) {
                    Map<Path, StateFile> ofHome =
                            files.computeIfAbsent(homes.of(operator.id, task), id -> new HashMap<>());
                    StateFile.allOf((IncrementalRemoteKeyedStateHandle) handle)
                            .forEach(file -> ofHome.put(file.path, file));
                }
            }
        }
        files.remove(null);
        return files;
    }
}
