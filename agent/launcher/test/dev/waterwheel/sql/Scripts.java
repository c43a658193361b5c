package dev.waterwheel.sql;

import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ArrayNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ObjectNode;

/** Writes statements as the agent hands them to the runner, each on a line of its own. */
public final class Scripts {
    private static final Pattern SET = Pattern.compile("SET '(.*)' = '(.*)'");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\((\\w+)\\)");

    private Scripts() {}

    public static List<Statement> of(String... statements) {
        return of(Map.of(), statements);
    }

    public static List<Statement> of(Map<String, String> variables, String... statements) {
        return Statement.all(steps(statements), variables);
    }

    /** Whether a script's totals work in batches with a configuration. */
    public static boolean worksInBatches(Configuration config, List<String> statements) {
        Session session = new Session(config, of(statements.toArray(String[]::new)), CatalogChanges.dryRun(Set.of()));
        return session.job().graph.getStreamNodes().stream().anyMatch(session.job()::onlyBatches);
    }

    /** As text, this is the first argument of {@link Sql#main}. Each variable stands in a string literal. */
    public static ArrayNode steps(String... statements) {
        ArrayNode steps = PlanStore.JSON.createArrayNode();
        for (String text : statements) {
            int line = steps.size() + 1;
            ObjectNode step = steps.addObject().put("line", line).put("column", 1);
            Matcher set = SET.matcher(text);
            if (set.matches()) {
                addParts(step.put("do", "set").put("key", set.group(1)), line, set.group(2));
            } else {
                boolean writes = text.toUpperCase(Locale.ROOT).matches("(?s)INSERT .*|CREATE TABLE .* AS SELECT .*");
                addParts(step.put("do", writes ? "insert" : "run"), line, text);
            }
        }
        return steps;
    }

    private static void addParts(ObjectNode step, int line, String text) {
        ArrayNode parts = step.putArray("parts");
        int from = 0;
        for (Matcher variable = VARIABLE.matcher(text); variable.find(); from = variable.end()) {
            part(parts, line, from).put("text", text.substring(from, variable.start()));
            part(parts, line, variable.start())
                    .put("variable", variable.group(1))
                    .put("quote", "'");
        }
        part(parts, line, from).put("text", text.substring(from));
    }

    private static ObjectNode part(ArrayNode parts, int line, int offset) {
        return parts.addObject().put("line", line).put("column", offset + 1);
    }
}
