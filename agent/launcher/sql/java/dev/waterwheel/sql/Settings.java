package dev.waterwheel.sql;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigUtils;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.TableConfigOptions;

/** The options of Flink's SQL that a job runs with, from SET and from its configuration. */
final class Settings {
    /**
     * Options that change no result, or that act through the plan, which is compared itself. The time zone and the TTL have
     * rules of their own. Each other option counts.
     */
    private static final Pattern HARMLESS = Pattern.compile(
            "table\\.(optimizer\\..*|display\\..*|generated-code\\..*|plan\\..*|dml-sync|sql-dialect"
                    + "|local-time-zone|dynamic-table-options\\..*|builtin-.*|catalog-.*|resources\\..*|column-expansion-strategy|rtas-ctas\\..*"
                    + "|exec\\.(mini-batch\\..*|state\\.ttl|source\\..*|resource\\..*|async-(lookup|scalar|table|ml-predict)\\..*|uid\\..*|sort\\..*|spill-.*"
                    + "|simplify-operator-name-enabled|rank\\.topn-cache-size|window-agg\\.buffer-size-limit|interval-join\\.min-cleanup-interval"
                    + "|operator-fusion-codegen\\..*|local-hash-agg\\..*|disabled-operators|deduplicate\\.mini-batch\\..*"
                    + "|sink\\.(not-null-enforcer|type-length-enforcer|keyed-shuffle|upsert-materialize|rowtime-inserter|require-on-conflict)))");

    private static final Map<String, ConfigOption<?>> KNOWN = new HashMap<>();

    /** All that are set, as they are written. */
    final Map<String, String> all = new TreeMap<>();

    /** Those that can change what state means, and that differ from their defaults. */
    final Map<String, String> meaningful = new TreeMap<>();

    final String timeZone;
    final Duration ttl;

    static {
        ConfigUtils.getAllConfigOptions(ExecutionConfigOptions.class)
                .forEach(option -> KNOWN.put(option.key(), option));
        ConfigUtils.getAllConfigOptions(TableConfigOptions.class).forEach(option -> KNOWN.put(option.key(), option));
    }

    Settings(Configuration job, TableConfig script) {
        all.putAll(job.toMap());
        all.putAll(script.getConfiguration().toMap());
        all.keySet().removeIf(key -> !key.startsWith("table."));
        all.forEach((key, written) -> {
            if (HARMLESS.matcher(key).matches()) {
                return;
            }
            ConfigOption<?> option = KNOWN.get(key);
            Object value = option == null ? written : script.get(option);
            if (option == null || !Objects.equals(value, option.defaultValue())) {
                meaningful.put(key, String.valueOf(value));
            }
        });
        timeZone = script.getLocalTimeZone().normalized().getId();
        ttl = script.getIdleStateRetention();
    }
}
