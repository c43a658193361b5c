package dev.waterwheel.sql.connectors;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.streaming.api.graph.StreamNode;

/** A source of a new plan, and what the job has read of the same data so far. */
public final class Reading {
    public Map<String, String> options;
    public StreamNode node;

    /** The time from which it should be read; -1: from the first row. */
    public long since = -1;

    /** The longest wait for one answer. */
    public Duration patience;

    /** What the earlier readers have recorded and saved, as far as that is known. */
    public final List<Identity> identities = new ArrayList<>();

    public final List<OperatorState> states = new ArrayList<>();
}
