package dev.waterwheel.sql.plain;

import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.Start;
import dev.waterwheel.sql.script.Statement;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Writes a job's statements so that plain Flink runs them as one job. */
final class PlainScript {
    private static final String TERM = "WATERWHEEL_TERM";

    /** With them, the ids of operators would depend on what else a process has planned. */
    private static final Set<String> OF_UIDS = Set.of("table.exec.uid.generation", "pipeline.auto-generate-uids");

    private PlainScript() {}

    public static boolean isNeeded(Statement statement) {
        return !OF_UIDS.contains(statement.key);
    }

    public static List<Statement> withInsertsLast(List<Statement> script) {
        return script.stream()
                .sorted(Comparator.comparing(statement -> statement.does("insert")))
                .collect(Collectors.toList());
    }

    /** A statement set takes no CREATE TABLE AS. In a lasting catalog, one would fail or replace the table that the job has filled. */
    public static List<Statement> unwritableInserts(Session session) {
        return session.inserts.keySet().stream()
                .filter(statement -> !statement.normalized().startsWith("INSERT"))
                .filter(statement -> session.inserts.size() > 1 || session.changes.skipped.contains(statement))
                .collect(Collectors.toList());
    }

    /** Takes some statements of a script, with the INSERTs last. A value can be a secret, so each variable becomes ${NAME}. */
    public static String text(List<Statement> chosen, List<Statement> script, Start start) {
        Map<String, String> placeholders = new TreeMap<>();
        start.statements.findValuesAsText("variable").forEach(name -> placeholders.put(name, "${" + name + "}"));
        placeholders.put(TERM, Integer.toString(start.term));
        List<Statement> withoutValues = Statement.all(start.statements, placeholders);

        StringBuilder definitions = new StringBuilder();
        StringBuilder inserts = new StringBuilder();
        for (Statement statement : chosen) {
            String text = withoutValues.get(script.indexOf(statement)).text();
            if (statement.does("set")) {
                text = "SET " + quoted(statement.key) + " = " + quoted(text);
            }
            (statement.does("insert") ? inserts : definitions).append(text).append(";\n");
        }
        boolean needsSet =
                chosen.stream().filter(statement -> statement.does("insert")).count() > 1;
        return definitions + (needsSet ? "\nEXECUTE STATEMENT SET\nBEGIN\n" + inserts + "END;\n" : "\n" + inserts);
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
