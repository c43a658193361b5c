package dev.waterwheel.internals;

import java.util.List;

/**
 * What a link to Flink is needed for. Each feature lists the classes that only it needs. Their callers must go on without it: they
 * ask {@link Fit} first, or catch {@link Misfit} and LinkageError. The start needs each class that is not listed.
 */
public enum Feature {
    START("start"),
    SQL("sql"),
    FENCE("fence", "FencedSession", "Heartbeat", "Progress"),
    SINK_CHECK("sink-check", "Sinks", "FileSinks"),
    SOURCE_CHECK("source-check", "AskedSource", "TopicSource", "LogSource"),
    COMMIT_CHECK("commit-check", "KafkaCommits", "IcebergCommitters"),
    STATE_CHECK(
            "state-check",
            "GraphReader",
            "Connectors",
            "Changelogs",
            "OldKryo",
            "StateHeaders",
            "StateRules",
            "code/Bytecode",
            "code/Fingerprints",
            "code/Instructions",
            "code/TraitsReader",
            "state/LeftTopics"),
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
    RESCALE("rescale-in-place", "CheckRescale", "OperatorCode"),
    HANDOVER("handover", "Departures", "Endpoints", "Leader", "RunConfigMaps"),
    TAKEOVER("takeover-guard", "ApplicationResults"),
    WARM_UP("warm-up", "WarmUp", "NeededCode", "PreparedClassLoader", "KafkaClients"),
    EXPORT("export", "Export", "PlainExport", "commits/PendingCommits", "state/PlainOptions", "state/Relocation"),
    TRY("try", "Try", "TriedRows");

    static final String LAUNCHER = "dev/waterwheel/launcher/";
    private static final String RUNNER = "dev/waterwheel/sql/";

    /** The runner's classes for `waterwheel try` and `waterwheel test`. */
    private static final List<String> RUNNER_OF_TRIES = List.of(
            "Try",
            "TryDetour",
            "DetourSink",
            "RowSender",
            "Case",
            "CaseFile",
            "Cases",
            "FileDetour",
            "FileSource",
            "FileTable",
            "cases/ConnectorCheck",
            "cases/FixedClock",
            "cases/LateRows",
            "cases/RecordFormat",
            "cases/SerialRun",
            "cases/Values");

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
        if (outer.startsWith(RUNNER + "Plain")) {
            return EXPORT;
        }
        if (outer.startsWith(RUNNER)) {
            return RUNNER_OF_TRIES.contains(outer.substring(RUNNER.length())) ? TRY : SQL;
        }
        for (Feature feature : values()) {
            if (outer.startsWith(LAUNCHER) && feature.classes.contains(outer.substring(LAUNCHER.length()))) {
                return feature;
            }
        }
        return START;
    }
}
