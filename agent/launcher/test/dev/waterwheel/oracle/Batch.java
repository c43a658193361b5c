package dev.waterwheel.oracle;

import dev.waterwheel.sql.Scripts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.client.JobExecutionException;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.flink.util.InstantiationUtil;

/** Many triples in one job: runs the old statements, asks the check, runs the new ones with the state, and compares the tables. */
final class Batch {
    enum Outcome {
        /** The check keeps the state, and the tables are as promised. */
        KEPT,

        /** The check keeps the state, and they are not. */
        WRONG,

        REFUSED,

        /** With the state kept at the owner's risk, the tables are as promised for this input. */
        REFUSED_ALTHOUGH_HARMLESS
    }

    /** Options of Flink before and after the edit, as KEY=VALUE. */
    final List<String> settingsBefore = new ArrayList<>();

    final List<String> settingsAfter = new ArrayList<>();

    /** What the check said of each triple, and how its tables differ. */
    final Map<Triple, String> notes = new HashMap<>();

    Runner writer = Runner.CURRENT;
    Runner checker = Runner.CURRENT;

    /** Run refused edits too, to count the harmless ones. */
    boolean tryRefused;

    private final Map<Triple, String> names = new LinkedHashMap<>();
    private final Flink flink;
    private final Path directory;
    private String savepoint;
    private int runs = 1;

    /** The first half is not run again if the directory has its savepoint, which another version of Flink can have written. */
    Batch(Flink flink, Path directory, List<Triple> triples) {
        this.flink = flink;
        this.directory = directory;
        triples.forEach(triple -> names.put(triple, "t" + names.size()));
    }

    Map<Triple, Outcome> run() throws Exception {
        runUntilTheEdit();
        JsonNode answer = check(triple -> true);
        Map<Triple, Outcome> outcomes = new LinkedHashMap<>();
        for (Triple triple : names.keySet()) {
            notes.put(triple, about(triple, answer.get("statements"), JsonNode::asText));
            outcomes.put(
                    triple,
                    about(triple, answer.get("lost"), lost -> lost.get("name").asText())
                                    .isEmpty()
                            ? Outcome.KEPT
                            : Outcome.REFUSED);
        }
        Predicate<Triple> kept = triple -> outcomes.get(triple) == Outcome.KEPT;
        Predicate<Triple> risky = triple -> tryRefused
                && !kept.test(triple)
                && !notes.get(triple).matches("(?s).*(would be lost|cannot re(store|ad)).*");
        Map<String, Table> promised = promised(kept.or(risky));

        continueWith(kept, "empty");
        for (Triple triple : select(kept)) {
            outcomes.put(triple, isAsPromised(triple, promised) ? Outcome.KEPT : Outcome.WRONG);
        }
        List<Triple> refused = select(risky.and(triple -> outcomes.get(triple) == Outcome.REFUSED));
        if (!refused.isEmpty() && continuesAtRisk(refused)) {
            refused.stream()
                    .filter(triple -> isAsPromised(triple, promised))
                    .forEach(triple -> outcomes.put(triple, Outcome.REFUSED_ALTHOUGH_HARMLESS));
        }
        return outcomes;
    }

    private List<Triple> select(Predicate<Triple> wanted) {
        return names.keySet().stream().filter(wanted).collect(Collectors.toList());
    }

    private String about(Triple triple, JsonNode list, Function<JsonNode, String> text) {
        List<String> lines = new ArrayList<>();
        list.forEach(item -> lines.add(text.apply(item)));
        lines.removeIf(line -> !line.matches("(?s).*INSERT INTO " + names.get(triple) + "(_added)?:.*"));
        return String.join(" | ", lines);
    }

    private void runUntilTheEdit() throws Exception {
        if (!Files.exists(directory.resolve("tables"))) {
            Table.ALL.clear();
            Configuration config = config(1, settingsBefore);
            String path = flink.runUntilTheEdit(
                    writer.start(config, script(settingsBefore, triple -> false), Runner.JSON.createObjectNode()),
                    directory.resolve("savepoints/t1-r1-0"));
            Files.writeString(directory.resolve("savepoint"), path);
            Files.write(directory.resolve("tables"), InstantiationUtil.serializeObject(new HashMap<>(Table.ALL)));
        }
        savepoint = Files.readString(directory.resolve("savepoint"));
    }

    private JsonNode check(Predicate<Triple> edited) throws Exception {
        JsonNode answer = checker.check(config(++runs, settingsAfter), script(settingsAfter, edited), start());
        if (!answer.get("unknown").asText().isEmpty()) {
            throw new IllegalStateException("The check has not read the savepoint: " + answer.get("unknown"));
        }
        return answer;
    }

    /** The other triples stay as they were. A changed setting concerns them too, so the run may need a consent. False: none is offered. */
    private boolean continueWith(Predicate<Triple> edited, String way) throws Exception {
        Configuration config = config(++runs, settingsAfter);
        config.setString("execution.state-recovery.path", savepoint);
        boolean needsConsent = way.equals("keep") || !settingsBefore.equals(settingsAfter) || isOfAnotherFlink();
        JsonNode change = needsConsent ? check(edited).path("change") : Runner.JSON.createObjectNode();
        if (way.equals("keep") && !change.path("keep").asBoolean()) {
            return false;
        }
        config.setString("waterwheel.state-change.id", change.path("id").asText());
        config.setString("waterwheel.state-change.state", way);
        Table.ALL.clear();
        Table.ALL.putAll(InstantiationUtil.deserializeObject(
                Files.readAllBytes(directory.resolve("tables")), getClass().getClassLoader()));
        flink.runToTheEnd(checker.start(config, script(settingsAfter, edited), start()));
        return true;
    }

    private boolean isOfAnotherFlink() throws Exception {
        String version = Runner.JSON
                .readTree(directory.resolve("plans/t1-r1.json").toFile())
                .get("flinkVersion")
                .asText();
        return !version.equals(EnvironmentInformation.getVersion());
    }

    /** State that does not fit can also make an operator fail. */
    private boolean continuesAtRisk(List<Triple> refused) throws Exception {
        try {
            return continueWith(refused::contains, "keep");
        } catch (JobExecutionException e) {
            System.out.println("The refused edits fail when they keep their state: " + e.getCause());
            return false;
        }
    }

    private Map<String, Table> promised(Predicate<Triple> wanted) throws Exception {
        List<String> script = sets(settingsAfter);
        for (Triple triple : select(wanted)) {
            script.addAll(triple.promised().statements(names.get(triple)));
            if (triple.after.added != null) {
                script.addAll(triple.promisedOfAdded().statements(names.get(triple) + "_added"));
            }
        }
        Table.ALL.clear();
        if (!select(wanted).isEmpty()) {
            flink.runToTheEnd(Runner.CURRENT.start(config(++runs, List.of()), script, Runner.JSON.createObjectNode()));
        }
        return new HashMap<>(Table.ALL);
    }

    private boolean isAsPromised(Triple triple, Map<String, Table> promised) {
        String name = names.get(triple);
        List<String> wanted = promised.getOrDefault(name, new Table()).rows(UnaryOperator.identity());
        List<String> found = Table.named(name).rows(triple::rewritten);
        if (found.equals(wanted) && triple.after.added != null) {
            wanted = promised.getOrDefault(name + "_added", new Table()).rows(UnaryOperator.identity());
            found = Table.named(name + "_added").rows(UnaryOperator.identity());
            if (triple.before.inputs.get(0) != Input.APPENDED && triple.after.added == Query.COPY) {
                wanted.retainAll(found); // a new copy gets the rows that change after the edit
            }
        }
        if (!found.equals(wanted)) {
            notes.merge(
                    triple,
                    "; missing " + without(wanted, found) + ", too many " + without(found, wanted),
                    String::concat);
        }
        return found.equals(wanted);
    }

    private static List<String> without(List<String> rows, List<String> others) {
        List<String> rest = new ArrayList<>(rows);
        others.forEach(rest::remove);
        return rest.subList(0, Math.min(3, rest.size()));
    }

    private List<String> script(List<String> settings, Predicate<Triple> edited) {
        List<String> script = sets(settings);
        names.forEach(
                (triple, name) -> script.addAll((edited.test(triple) ? triple.after : triple.before).statements(name)));
        return script;
    }

    private static List<String> sets(List<String> settings) {
        return settings.stream()
                .filter(setting -> setting.startsWith("table."))
                .map(setting -> "SET '" + setting.replace("=", "' = '") + "'")
                .collect(Collectors.toList());
    }

    private ObjectNode start() {
        ObjectNode start = Runner.JSON.createObjectNode().put("snapshot", savepoint);
        return start.set(
                "writer", Scripts.steps(script(settingsBefore, triple -> false).toArray(String[]::new)));
    }

    private Configuration config(int run, List<String> settings) {
        Configuration config = new Configuration();
        config.setString("parallelism.default", "1");
        config.setString("restart-strategy.type", "none");
        config.setString(
                "execution.checkpointing.dir",
                directory.resolve("t1/r" + run + "/checkpoints").toUri().toString());
        config.setString("table.local-time-zone", "UTC");
        config.setString("table.exec.sink.require-on-conflict", "false");
        settings.stream()
                .filter(setting -> !setting.startsWith("table."))
                .map(setting -> setting.split("="))
                .forEach(setting -> config.setString(setting[0], setting[1]));
        return config;
    }
}
