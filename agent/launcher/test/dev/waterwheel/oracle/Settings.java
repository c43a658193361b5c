package dev.waterwheel.oracle;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;

/** Options of Flink for one run, as KEY=VALUE. */
final class Settings {
    static final Settings NONE = new Settings();

    static final Settings ROCKSDB = new Settings("state.backend.type=rocksdb");
    private static final Settings TTL = new Settings("table.exec.state.ttl=7 d");

    /** What the agent sets for spec.maxDelay. Operators then also pass rows without a copy. */
    static final Settings DELAY = new Settings(
            "waterwheel.speed=on",
            "waterwheel.speed.also-known=oracle oracle-cdc sale",
            "waterwheel.speed.max-delay=1000",
            "waterwheel.speed.held-rows=200");

    /** Before and after the edit, for one batch after another. */
    static final List<List<Settings>> EDITS = List.of(
            List.of(NONE, NONE),
            List.of(ROCKSDB, ROCKSDB),
            List.of(miniBatch(7), miniBatch(50)),
            List.of(TTL, new Settings("table.exec.state.ttl=3 d")),
            List.of(NONE, new Settings("table.local-time-zone=America/New_York")),
            List.of(NONE, NONE),
            List.of(NONE, TTL),
            List.of(miniBatch(7).and(ROCKSDB), miniBatch(7).and(ROCKSDB)),
            List.of(NONE, NONE),
            List.of(TTL.and(ROCKSDB), ROCKSDB),
            List.of(NONE, ROCKSDB),
            List.of(NONE, NONE),
            List.of(NONE, miniBatch(7)),
            List.of(NONE, DELAY),
            List.of(ROCKSDB, DELAY.and(ROCKSDB)),
            List.of(DELAY, NONE),
            List.of(DELAY, DELAY));

    private static final Settings ALWAYS = new Settings(
            "parallelism.default=1",
            "restart-strategy.type=none",
            "table.local-time-zone=UTC",
            "table.exec.sink.require-on-conflict=false",
            "table.exec.sink.not-null-enforcer=DROP"); // a NULL in a key would fail all triples of the job

    final List<String> options;

    private Settings(String... options) {
        this.options = List.of(options);
    }

    private static Settings miniBatch(int size) {
        return new Settings(
                "table.exec.mini-batch.enabled=true",
                "table.exec.mini-batch.allow-latency=1 s",
                "table.exec.mini-batch.size=" + size);
    }

    Settings and(Settings others) {
        return new Settings(
                Stream.concat(options.stream(), others.options.stream()).toArray(String[]::new));
    }

    boolean hasDelay() {
        return options.containsAll(DELAY.options);
    }

    boolean hasMiniBatch() {
        return !withoutMiniBatch().options.equals(options);
    }

    Settings withoutMiniBatch() {
        return new Settings(options.stream()
                .filter(option -> !option.contains("mini-batch") && !DELAY.options.contains(option))
                .toArray(String[]::new));
    }

    /** A script sets the options of tables itself. */
    List<String> statements() {
        return options.stream()
                .filter(option -> option.startsWith("table."))
                .map(option -> "SET '" + option.replace("=", "' = '") + "'")
                .collect(Collectors.toList());
    }

    /** What {@link #statements} leaves out. */
    Configuration forRunner(Path checkpoints) {
        Configuration config = configuration(Stream.concat(
                ALWAYS.options.stream(), options.stream().filter(option -> !option.startsWith("table."))));
        config.setString("execution.checkpointing.dir", checkpoints.toUri().toString());
        return config;
    }

    /** The state backend changes no result, and the heap is faster. */
    Configuration forPlanner() {
        return configuration(ALWAYS.and(this).options.stream().filter(option -> !ROCKSDB.options.contains(option)));
    }

    private static Configuration configuration(Stream<String> options) {
        Configuration config = new Configuration();
        options.map(option -> option.split("=")).forEach(option -> config.setString(option[0], option[1]));
        return config;
    }

    @Override
    public String toString() {
        return options.toString();
    }
}
