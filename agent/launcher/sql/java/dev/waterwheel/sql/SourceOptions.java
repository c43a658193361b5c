package dev.waterwheel.sql;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells which options of a source can say where its position points. An option that is not known to be harmless can. */
final class SourceOptions {
    static final String BROKERS = "properties.bootstrap.servers";

    private static final Pattern NEVER_HARMLESS =
            Pattern.compile("properties\\.bootstrap\\.servers|scan\\.(partition\\..*|query|branch|.*key-column)");

    /** How a source logs in, how fast it reads, and where it begins when it has no position. */
    private static final Pattern HARMLESS = Pattern.compile(
            "connector|(properties|scan|source|sink|lookup|connect|connection|jdbc|chunk-meta)\\..*"
                    + "|rows-per-second|number-of-rows|fields\\..*\\.(min|max|length|null-rate|max-past|var-len)|server-id|auto-compaction|compaction\\..*"
                    + "|(.*[.-])?(user|username|password|secret|token|credentials?|access[.-]key|auth|ssl|keystore|truststore)([.-].*)?"
                    + "|(.*[.-])?(timeout|interval|retries|retry|backoff|size|parallelism|threads|cache|ignore-parse-errors)([.-].*)?");

    /** A table of a lake has all its properties as options. These say which data it is. */
    private static final Pattern OF_A_LAKE =
            Pattern.compile("warehouse|uri|location|(scan\\.)?branch|catalog-.*|src-catalog");

    private SourceOptions() {}

    /** The options that count, without those of {@link Tables#locations}. Over changing rows the format counts too. */
    static Map<String, String> counting(Map<String, String> options, boolean changingRows) {
        String connector = options.getOrDefault("connector", "");
        boolean lake = connector.isEmpty() || connector.equals("paimon") || connector.equals("iceberg");
        Map<String, String> counting = new TreeMap<>();
        options.forEach((key, value) -> {
            boolean harmless = HARMLESS.matcher(key).matches()
                    && !NEVER_HARMLESS.matcher(key).matches();
            boolean onlyForNewRows = !changingRows
                    && isOfFormat(key, options)
                    && !(key.equals("format") && connector.equals("filesystem"));
            if (lake
                    ? OF_A_LAKE.matcher(key).matches()
                    : !harmless && !onlyForNewRows && !Tables.LOCATION.contains(key)) {
                counting.put(key, key.equals(BROKERS) ? sorted(value) : value);
            }
        });
        if (connector.equals("filesystem")) { // it remembers files by their whole address
            String path = options.getOrDefault("path", "");
            counting.put("path", path.matches("\\w+:.*") ? path.substring(0, path.indexOf(':')) : "file");
            counting.put(
                    "source.monitor-interval",
                    String.valueOf(options.containsKey("source.monitor-interval"))); // and only if it looks again
        }
        return counting;
    }

    /** Those of the options of a catalog that say which one it is. */
    static Map<String, String> ofCatalog(Map<String, String> options) {
        Map<String, String> counting = new TreeMap<>(options);
        counting.keySet().removeIf(key -> !OF_A_LAKE.matcher(key).matches() && !key.equals("base-url"));
        return counting;
    }

    private static boolean isOfFormat(String key, Map<String, String> options) {
        return key.matches("format|(key|value)\\..*")
                || Stream.of(options.get("format")).anyMatch(format -> key.startsWith(format + "."));
    }

    private static String sorted(String list) {
        return Arrays.stream(list.split("[,;]")).map(String::trim).sorted().collect(Collectors.joining(","));
    }
}
