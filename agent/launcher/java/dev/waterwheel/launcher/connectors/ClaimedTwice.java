package dev.waterwheel.launcher.connectors;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Refuses a job in which two sources would use what each needs alone. The message has no value: that can be a secret. */
public final class ClaimedTwice extends IOException {
    private static final long serialVersionUID = 1;

    /** How the planner names the source of a table. */
    private static final Pattern OF_TABLE = Pattern.compile("(?s)(?:Source: )?(.*)\\[\\d+]");

    ClaimedTwice(Claim first, Claim second) {
        super(name(first.operator, second.operator) + " have the same '" + first.option
                + "', so one would get no changes");
    }

    private static String name(String first, String second) {
        Matcher one = OF_TABLE.matcher(first);
        Matcher other = OF_TABLE.matcher(second);
        if (!one.matches() || !other.matches()) {
            return "two sources of this job, \"" + first + "\" and \"" + second + "\",";
        }
        return one.group(1).equals(other.group(1))
                ? "two sources of this job, which both read the table " + one.group(1) + ","
                : "two sources of this job, the tables " + one.group(1) + " and " + other.group(1) + ",";
    }
}
