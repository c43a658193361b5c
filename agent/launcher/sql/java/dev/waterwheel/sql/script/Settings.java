package dev.waterwheel.sql.script;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigUtils;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.TableConfigOptions;

/** The options of Flink's SQL that a job runs with, from SET and from its configuration. */
public final class Settings {
    private static final Map<String, ConfigOption<?>> KNOWN = new HashMap<>();

    /** All that are set, as they are written. */
    public final Map<String, String> all = new TreeMap<>();
    /** The time zone and those that differ from their defaults, each value in one spelling. */
    public final Map<String, String> effective = new TreeMap<>();

    public final Duration ttl;

    static {
        ConfigUtils.getAllConfigOptions(ExecutionConfigOptions.class)
                .forEach(option -> KNOWN.put(option.key(), option));
        ConfigUtils.getAllConfigOptions(TableConfigOptions.class).forEach(option -> KNOWN.put(option.key(), option));
    }

    public Settings(Configuration job, TableConfig script) {
        all.putAll(job.toMap());
        all.putAll(script.getConfiguration().toMap());
        all.keySet().removeIf(key -> !key.startsWith("table."));
        all.forEach((key, written) -> {
            ConfigOption<?> option = KNOWN.get(key);
            Object value = option == null ? written : script.get(option);
            if (option == null || !Objects.equals(value, option.defaultValue())) {
                effective.put(key, String.valueOf(value));
            }
        });
        effective.put(
                TableConfigOptions.LOCAL_TIME_ZONE.key(),
                script.getLocalTimeZone().normalized().getId());
        ttl = script.getIdleStateRetention();
    }
}
