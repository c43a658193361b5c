package dev.waterwheel.sql.connectors;

import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.annotation.JsonProperty;

/**
 * Tells whether two addresses lead to the same data. The id of the cluster does not prove that alone: common images of Kafka give
 * each cluster the same one. It is stored as JSON, so fields are only added.
 */
public final class Identity {
    public String cluster;

    /** The id of each part of the table, by its name. A part that is missing, hidden from the login or without id is left out. */
    @JsonProperty("topics")
    public Map<String, String> parts = new TreeMap<>();
}
