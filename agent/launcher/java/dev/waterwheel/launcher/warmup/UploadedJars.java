package dev.waterwheel.launcher.warmup;

import static dev.waterwheel.internals.FlinkMembers.ADD_JAR_KEY;
import static dev.waterwheel.internals.FlinkMembers.BLOB_SERVER;
import static dev.waterwheel.internals.FlinkMembers.SUBMIT_JOB;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.JobIds;
import dev.waterwheel.launcher.jars.Jars;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.dag.Pipeline;
import org.apache.flink.client.deployment.application.executors.WebSubmissionExecutorFactory;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.runtime.blob.BlobServer;
import org.apache.flink.runtime.blob.PermanentBlobKey;
import org.apache.flink.runtime.dispatcher.DispatcherGateway;
import org.apache.flink.runtime.jobgraph.JobGraph;

/** The jars of a job, uploaded before it is submitted. With high availability Flink copies them to the state storage. */
public final class UploadedJars {
    final List<PermanentBlobKey> keys = new ArrayList<>();

    private final JobID job;
    private final List<String> addresses;

    private UploadedJars(JobID job, List<String> addresses) {
        this.job = job;
        this.addresses = addresses;
    }

    static UploadedJars upload(Object dispatcher, JobID job, Configuration config) throws IOException {
        BlobServer blobs = BLOB_SERVER.get(dispatcher);
        UploadedJars jars = new UploadedJars(job, addressesOf(config));
        for (String address : jars.addresses) {
            try (InputStream content = new URL(address).openStream()) {
                jars.keys.add(blobs.putPermanent(job, content));
            }
        }
        return jars;
    }

    /** Only the graph tells whether a job needs the launcher's jar, so each gets it. */
    private static List<String> addressesOf(Configuration given) {
        Configuration config = new Configuration(given);
        Jars.addLauncher(config);
        return config.get(PipelineOptions.JARS);
    }

    /** False for a later job of the program, and if the program has added jars. */
    public boolean areThoseOf(Configuration config) {
        return job.equals(JobIds.idOf(config)) && addresses.equals(addressesOf(config));
    }

    /** Submits the job as Flink's executor does, with these jars. */
    public CompletableFuture<JobClient> submit(
            Cluster cluster, Pipeline pipeline, Configuration given, ClassLoader classes) throws Exception {
        Configuration config = new Configuration(given).set(PipelineOptions.JARS, List.of());
        DispatcherGateway gateway = cluster.gateway;
        if (ADD_JAR_KEY.isExpectedIn(pipeline)) {
            keys.forEach(key -> ADD_JAR_KEY.call(pipeline, key));
        } else {
            gateway = addingKeysToJobGraph(gateway);
        }
        return new WebSubmissionExecutorFactory(cluster.submitted, gateway)
                .getExecutor(config)
                .execute(pipeline, config, classes);
    }

    /** In Flink 1 only the graph that the executor makes has keys. */
    private DispatcherGateway addingKeysToJobGraph(DispatcherGateway gateway) {
        InvocationHandler handler = (proxy, method, args) -> {
            if (SUBMIT_JOB.is(method)) {
                keys.forEach(((JobGraph) args[0])::addUserJarBlobKey);
            }
            try {
                return method.invoke(gateway, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        Class<?>[] types = {DispatcherGateway.class};
        return (DispatcherGateway) Proxy.newProxyInstance(DispatcherGateway.class.getClassLoader(), types, handler);
    }
}
