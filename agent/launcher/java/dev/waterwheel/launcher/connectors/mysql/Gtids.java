package dev.waterwheel.launcher.connectors.mysql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A set of MySQL's transactions, such as "server:1-5:9,other:tag:3". */
final class Gtids {
    /** First and last numbers, by server and tag. MySQL and the connector join ranges that touch. */
    private final Map<String, List<long[]>> ranges = new HashMap<>();

    Gtids(String text) {
        for (String ofServer :
                text.replaceAll("\\s", "").toLowerCase(Locale.ROOT).split(",")) {
            String[] parts = ofServer.split(":");
            String origin = parts[0];
            for (int i = 1; i < parts.length; i++) {
                if (parts[i].matches("\\d+(-\\d+)?")) {
                    String[] ends = parts[i].split("-");
                    long[] range = {Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])};
                    ranges.computeIfAbsent(origin, any -> new ArrayList<>()).add(range);
                } else {
                    origin = parts[0] + ":" + parts[i];
                }
            }
        }
    }

    /**
     * Whether the other set has a transaction that this one lacks, after the first one that it has of that server. A source that
     * began in the middle of the log has not saved the transactions before, and does not want them.
     */
    boolean lacksLaterOf(Gtids other) {
        for (Map.Entry<String, List<long[]>> own : ranges.entrySet()) {
            long first =
                    own.getValue().stream().mapToLong(range -> range[0]).min().orElseThrow();
            for (long[] wanted : other.ranges.getOrDefault(own.getKey(), List.of())) {
                long from = Math.max(wanted[0], first);
                boolean isCovered =
                        own.getValue().stream().anyMatch(range -> range[0] <= from && wanted[1] <= range[1]);
                if (from <= wanted[1] && !isCovered) {
                    return true;
                }
            }
        }
        return false;
    }

    boolean namesEachServerOf(Gtids other) {
        return ranges.keySet().containsAll(other.ranges.keySet());
    }
}
