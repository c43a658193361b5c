package dev.waterwheel.launcher.files;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.runtime.rpc.RpcGateway;

/** What a JobManager calls in a TaskManager, over Flink's own connection between the two. */
public interface CacheGateway extends RpcGateway {
    /** See {@link FileCache#want}. */
    CompletableFuture<FetchProgress> want(List<StateFile> files);
}
