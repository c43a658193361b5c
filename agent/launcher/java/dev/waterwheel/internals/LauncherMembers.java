package dev.waterwheel.internals;

import static dev.waterwheel.internals.Feature.SQL;
import static dev.waterwheel.internals.Feature.TRY;
import static dev.waterwheel.internals.Owners.library;

/** What the SQL runner calls in the launcher. A shared Flink keeps the launcher of the agent that started it. */
public final class LauncherMembers {
    private static final String LAUNCHER = "dev.waterwheel.launcher.";

    public static final DeclaredMethod READ_SNAPSHOT =
            library(LAUNCHER + "State").method("read(String, ClassLoader)", SQL);
    public static final DeclaredMethod WHY_NOT_RESTORABLE =
            library(LAUNCHER + "Restorable").method("whyNot(OperatorState, ClassLoader)", SQL);
    public static final DeclaredMethod DESCRIBE_NEW_READERS =
            library(LAUNCHER + "NewReaders").method("describe(StreamGraph, Configuration, String)", SQL);
    public static final DeclaredMethod OPEN_ROWS =
            library(LAUNCHER + "TriedRows").method("open(String, List)", TRY);
    public static final DeclaredMethod PUT_ROWS =
            library(LAUNCHER + "TriedRows").method("put(String, int, String)", TRY);

    private LauncherMembers() {}
}
