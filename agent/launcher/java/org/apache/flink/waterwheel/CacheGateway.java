package org.apache.flink.waterwheel;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.runtime.rpc.RpcGateway;

/**
 * What a JobManager calls in a TaskManager, over Flink's own connection between the two. The class loader of that connection sees
 * only the packages of Flink and Java: hence the name of this package, and no type of the launcher in the method.
 */
public interface CacheGateway extends RpcGateway {
    /** Takes the StateFiles that the TaskManager is to fetch, and answers with its FetchProgress. */
    CompletableFuture<Object> want(List<?> files);
}
