package dev.waterwheel.sql;

import java.util.Locale;
import org.apache.flink.table.functions.ScalarFunction;

/** Functions for the scripts of tests. */
public final class Functions {
    private Functions() {}

    public static final class Lower extends ScalarFunction {
        public String eval(String text) {
            return text.toLowerCase(Locale.ROOT);
        }
    }

    public static final class Upper extends ScalarFunction {
        public String eval(String text) {
            return text.toUpperCase(Locale.ROOT);
        }
    }
}
