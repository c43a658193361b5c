package dev.waterwheel.internals;

import java.util.List;

/**
 * What a link to Flink is needed for. Each feature lists the classes that only it needs. Their callers must go on without it: they
 * ask {@link Fit} first, or catch {@link Misfit} and LinkageError. The start needs each class that is not listed.
 */
public enum Feature {
    START("start"),
    SQL("sql"),
    FENCE("fence", "session/FencedSession", "fence/Heartbeat", "fence/Progress"),
    SINK_CHECK("sink-check", "connectors/Sinks", "connectors/files/FileSinks"),
    SOURCE_CHECK(
            "source-check",
            "patch/Code",
            "patch/Methods",
            "patch/Patch",
            "connectors/AskedSource",
            "connectors/kafka/TopicSource",
            "connectors/cdc/CapturedTables",
            "connectors/cdc/LogSource",
            "connectors/paimon/TableSource",
            "connectors/postgres/SlotSource",
            "connectors/mysql/BinlogSource"),
    COMMIT_CHECK("commit-check", "connectors/kafka/KafkaCommits", "connectors/iceberg/IcebergCommitters"),
    STATE_CHECK(
            "state-check",
            "guard/GraphReader",
            "guard/Changelogs",
            "state/OldKryo",
            "state/StateHeaders",
            "guard/StateRules",
            "code/Bytecode",
            "code/Fingerprints",
            "code/Instructions",
            "code/SourceLines",
            "code/TraitsReader",
            "connectors/kafka/Subscription"),
    SQL_EDITS("sql-edits"),
    SWITCH(
            "quick-switch",
            "LastCheckpoint",
            "files/Backend",
            "files/Borrowing",
            "files/CacheEndpoint",
            "files/Fetch",
            "files/FileCache",
            "files/Layout",
            "files/LocalCheckpoints",
            "files/Restore"),
    QUICK_RESTORE("quick-restore", "files/Placement", "files/LateCompaction"),
    RESCALE("rescale-in-place", "CheckRescale", "guard/OperatorCode"),
    REST("rest", "rest/Rest", "rest/RowCount"),
    HANDOVER(
            "handover",
            "cluster/Actors",
            "departure/Departures",
            "departure/Endpoints",
            "departure/Leader",
            "departure/RunConfigMaps"),
    TAKEOVER("takeover-guard", "session/ApplicationResults"),
    WARM_UP("warm-up", "WarmUp", "warmup/NeededCode", "warmup/PreparedClassLoader", "connectors/kafka/KafkaClients"),
    EXPORT(
            "export",
            "Export",
            "PlainExport",
            "connectors/kafka/PendingCommits",
            "state/PlainOptions",
            "state/Relocation"),
    TRY("try", "Try", "TriedRows", "probe/StandInTask", "probe/StepChain");

    static final String LAUNCHER = "dev/waterwheel/launcher/";
    private static final String RUNNER = "dev/waterwheel/sql/";

    /** The runner's classes for `waterwheel try` and `waterwheel test`. */
    private static final String RUNNER_OF_TRIES =
            "Try|Cases|(trial|cases)/.*|detour/DetourSink|connectors/files/CsvFiles";

    /** As in flink.LauncherFeatures, and in the manual. */
    public final String id;

    /** Of the launcher, below its package. */
    final List<String> classes;

    Feature(String id, String... classes) {
        this.id = id;
        this.classes = List.of(classes);
    }

    boolean isNeededToStart() {
        return this == START || this == SQL;
    }

    /** Takes the name of one of our classes, with slashes. A nested class belongs to its outer one. */
    static Feature needing(String className) {
        String outer = className.split("\\$")[0];
        if (outer.startsWith(RUNNER + "PlainJob") || outer.startsWith(RUNNER + "plain/")) {
            return EXPORT;
        }
        if (outer.startsWith(RUNNER)) {
            return outer.substring(RUNNER.length()).matches(RUNNER_OF_TRIES) ? TRY : SQL;
        }
        for (Feature feature : values()) {
            if (outer.startsWith(LAUNCHER) && feature.classes.contains(outer.substring(LAUNCHER.length()))) {
                return feature;
            }
        }
        return START;
    }
}
