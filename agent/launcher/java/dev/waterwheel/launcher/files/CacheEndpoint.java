package dev.waterwheel.launcher.files;

import static dev.waterwheel.internals.FlinkMembers.TASK_EXECUTOR;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.runtime.execution.Environment;
import org.apache.flink.runtime.rpc.RpcEndpoint;
import org.apache.flink.runtime.rpc.RpcService;
import org.apache.flink.waterwheel.CacheGateway;

/** Gives the JobManager a way to the {@link FileCache} of a TaskManager, also while all its slots are taken. */
public final class CacheEndpoint extends RpcEndpoint implements CacheGateway {
    private static final Map<RpcEndpoint, FileCache> OF_TASK_MANAGERS = new WeakHashMap<>();

    private final FileCache cache;

    private CacheEndpoint(RpcService rpc, String name, FileCache cache) {
        super(rpc, name);
        this.cache = cache;
    }

    /** The address or name of the endpoint, from that of its TaskManager. */
    static String beside(String taskManager) {
        return taskManager + "-files";
    }

    /** Starts it once in the TaskManager of a task. */
    public static void start(Environment task) {
        startIn(task);
    }

    static synchronized FileCache startIn(Environment task) {
        RpcEndpoint taskManager = TASK_EXECUTOR.get(task.getTaskManagerActions());
        return OF_TASK_MANAGERS.computeIfAbsent(taskManager, owner -> {
            FileCache cache = new FileCache(
                    task.getTaskManagerInfo().getTmpWorkingDirectory().toPath().resolve("fetched"));
            new CacheEndpoint(owner.getRpcService(), beside(owner.getEndpointId()), cache).start();
            return cache;
        });
    }

    @Override
    @SuppressWarnings("unchecked")
    public CompletableFuture<Object> want(List<?> files) {
        try {
            return CompletableFuture.completedFuture(cache.want((List<StateFile>) files));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
