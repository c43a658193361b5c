package dev.waterwheel.sql.plan;

import dev.waterwheel.sql.script.Start;
import dev.waterwheel.sql.script.Statement;
import java.util.List;
import org.apache.flink.runtime.util.EnvironmentInformation;

/** How far the statements of a start are those that wrote its snapshot. */
public final class Likeness {
    /** Otherwise the job is only restarted, rescaled or moved: its SQL, its plain variables and its settings are the same. */
    public final boolean edited;
    /** The text is the same, and so is each variable outside of options. */
    public final boolean sameQueries;

    public Likeness(boolean edited, boolean sameQueries) {
        this.edited = edited;
        this.sameQueries = sameQueries;
    }

    /** Another layout counts as the same text only where the trees of two Flinks would have to be compared. */
    public static Likeness of(Plan before, List<Statement> script, Start start) {
        boolean sameText = before.script.equals(Statement.digest(script));
        boolean sameValues = before.queries.equals(Statement.queryDigest(script, before.key));
        boolean otherLayout =
                before.wasMadeOf(script) && (before.queries.isEmpty() ? start.writer == null : sameValues);
        boolean otherSetup = start.writerSettings != null || start.writerEnv != null;
        return new Likeness(
                !sameText && !otherLayout || otherSetup, sameValues && (sameText || isOfAnotherFlink(before)));
    }

    public static boolean isOfAnotherFlink(Plan plan) {
        return !plan.flinkVersion.equals(EnvironmentInformation.getVersion());
    }
}
