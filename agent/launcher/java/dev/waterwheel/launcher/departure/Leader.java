package dev.waterwheel.launcher.departure;

import java.io.IOException;
import java.net.URI;
import java.util.UUID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.JobManagerOptions;
import org.apache.flink.runtime.highavailability.ClientHighAvailabilityServices;
import org.apache.flink.runtime.highavailability.HighAvailabilityServicesUtils;
import org.apache.flink.runtime.jobmanager.HighAvailabilityMode;
import org.apache.flink.runtime.leaderretrieval.LeaderRetrievalListener;
import org.slf4j.LoggerFactory;

/** Follows which JobManager of the run leads. */
public final class Leader implements LeaderRetrievalListener {
    private volatile String host;

    private Leader() {}

    public static Leader ofTaskManager(Configuration config) throws Exception {
        if (HighAvailabilityMode.isHighAvailabilityModeActivated(config)) {
            return following(HighAvailabilityServicesUtils.createClientHAService(config, Leader::warn));
        }
        Leader only = new Leader();
        only.host = config.get(JobManagerOptions.ADDRESS);
        return only;
    }

    static Leader following(ClientHighAvailabilityServices services) throws Exception {
        Leader leader = new Leader();
        services.getClusterRestEndpointLeaderRetriever().start(leader);
        return leader;
    }

    public String host() throws IOException {
        String known = host;
        if (known == null) {
            throw new IOException("No JobManager is known to lead");
        }
        return known;
    }

    @Override
    public void notifyLeaderAddress(String address, UUID session) {
        host = address == null ? null : URI.create(address).getHost();
    }

    @Override
    public void handleError(Exception e) {
        warn(e);
    }

    private static void warn(Throwable e) {
        LoggerFactory.getLogger(Leader.class).warn("Cannot follow which JobManager leads", e);
    }
}
