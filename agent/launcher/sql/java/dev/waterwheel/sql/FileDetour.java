package dev.waterwheel.sql;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.StreamMap;
import org.apache.flink.table.api.TableConfig;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.data.RowData;

/** Gives a test's files to a script, and refuses the statements whose result would not follow from those files. */
final class FileDetour extends Detour {
    /** Texts, quoted names and comments come first, so that nothing is found in them. */
    private static final Pattern UNREPEATABLE = Pattern.compile("(?is)'[^']*+'|`[^`]*+`|(?:--|//)[^\\n]*+|/\\*.*?\\*/"
            + "|(?<![\\w.$])((?:NOW|RAND|RAND_INTEGER|UUID|CURRENT_ROW_TIMESTAMP)(?=\\s*\\()"
            + "|UNIX_TIMESTAMP(?=\\s*\\(\\s*\\))|(?:CURRENT_(?:DATE|TIME|TIMESTAMP)|LOCALTIME|LOCALTIMESTAMP)\\b)");

    /** By their names, which are those of their files. */
    final Map<String, FileTable> tables = new TreeMap<>();

    /** Has what the script has set. */
    TableConfig config;

    @Override
    void before(Statement next, TableEnvironmentImpl environment) {
        super.before(next, environment);
        config = environment.getConfig();
        boolean opensACatalog = next.normalized().matches("(?s)(CREATE|ALTER)CATALOG.*")
                && !next.text().contains("'generic_in_memory'");
        if (opensACatalog) {
            throw new ValidationException("a test opens no lasting catalog, so it does not know the columns of its"
                    + " tables. Declare them with CREATE TABLE in a script without this catalog");
        }
        if (!next.does("set")) {
            refuseUnrepeatable(next.text());
        }
    }

    /** Names the place as Flink does, which {@link Statement#guard} turns into one in the script. */
    static void refuseUnrepeatable(String text) {
        for (Matcher found = UNREPEATABLE.matcher(text); found.find(); ) {
            if (found.group(1) != null) {
                String[] lines = text.substring(0, found.start()).split("\n", -1);
                throw new ValidationException("At line " + lines.length + ", column "
                        + (lines[lines.length - 1].length() + 1) + ": "
                        + found.group(1).toUpperCase(Locale.ROOT)
                        + " has another value in each run, so a test cannot compare its result."
                        + " Take the value from a column of the input");
            }
        }
    }

    @Override
    public DynamicTableSource createDynamicTableSource(Context context) {
        boolean batch = context.getConfiguration().get(ExecutionOptions.RUNTIME_MODE) == RuntimeExecutionMode.BATCH;
        FileTable read = new FileTable(context, batch);
        FileTable table = tables.computeIfAbsent(read.id.getObjectName(), name -> read);
        if (!table.id.equals(read.id)) {
            throw new ValidationException("the tables " + table.id + " and " + read.id
                    + " would have the same file in a test. Give one of them another name");
        }
        return FileSource.of(table);
    }

    /** It never runs: a test takes the rows that reach it. */
    @Override
    OneInputStreamOperator<RowData, Void> receiver(Output output) {
        return new StreamMap<>(row -> null);
    }
}
