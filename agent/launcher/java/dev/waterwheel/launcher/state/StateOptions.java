package dev.waterwheel.launcher.state;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.tool.Digest;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.StateBackendOptions;
import org.apache.flink.streaming.api.graph.StreamGraph;

/** The options that a job really has for its state: those of the cluster, the spec and the program together. */
public final class StateOptions {
    /** The backends have the words of flink.Backend. */
    static final String HASHMAP = "hashmap";

    static final String ROCKSDB = "rocksdb";
    static final String FORST = "forst";
    static final String OTHER = "other";

    /** Wider than needed: the agent has the rules that say which differences matter. */
    private static final Pattern RECORDED = Pattern.compile("(state|execution|pipeline|table|dstl)\\..*");

    private static final Pattern FLINKS_BACKEND =
            Pattern.compile("(?:org\\.apache\\.flink\\..*\\.(?:embedded)?)?(hashmap|rocksdb|forst)(?:statebackend.*)?");

    public String backend = OTHER;

    /** Its backend keeps the state in files, and the timers on the heap. */
    public boolean heapTimers;

    /** Of the value of each option. A value can be a secret. */
    public Map<String, String> digests = new TreeMap<>();

    public static StateOptions of(StreamGraph graph, Configuration given) {
        Configuration config = new Configuration(given);
        config.addAll(graph.getJobConfiguration());
        StateOptions options = new StateOptions();
        config.toMap().forEach((key, value) -> {
            if (RECORDED.matcher(key).matches()) {
                options.digests.put(key, Digest.of(value.trim().toLowerCase(Locale.ROOT)));
            }
        });
        Object ofProgram = graph.getStateBackend();
        String name = ofProgram == null
                ? config.get(StateBackendOptions.STATE_BACKEND)
                : ofProgram.getClass().getName();
        options.digests.put(StateBackendOptions.STATE_BACKEND.key(), Digest.of(name.toLowerCase(Locale.ROOT)));
        options.backend = backendNamed(name);
        // In Flink 1 a program can set the timers on its backend, which then ignores the option.
        String timers = Fields.find(ofProgram, StateOptions::isKindOfTimers).stream()
                .map(String::valueOf)
                .findFirst()
                .orElse(config.getString("state.backend." + options.backend + ".timer-service.factory", ""));
        options.heapTimers = timers.trim().equalsIgnoreCase("HEAP");
        return options;
    }

    private static String backendNamed(String name) {
        var known = FLINKS_BACKEND.matcher(name.trim().toLowerCase(Locale.ROOT));
        return known.matches() ? known.group(1) : OTHER;
    }

    private static boolean isKindOfTimers(Object part) {
        return part instanceof Enum && part.getClass().getSimpleName().equals("PriorityQueueStateType");
    }

    /** The keys of the options that only one of the two has, or that have another value. */
    public Set<String> differencesTo(StateOptions other) {
        Set<String> keys = new TreeSet<>(digests.keySet());
        keys.addAll(other.digests.keySet());
        keys.removeIf(key -> Objects.equals(digests.get(key), other.digests.get(key)));
        return keys;
    }

    /** As flink.StateLayout. */
    public Map<String, Object> layout() {
        return Map.of("backend", backend, "heapTimers", heapTimers);
    }
}
