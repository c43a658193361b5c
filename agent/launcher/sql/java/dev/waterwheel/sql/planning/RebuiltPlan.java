package dev.waterwheel.sql.planning;

import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Premises;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.plan.Uids;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Start;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Variables;
import dev.waterwheel.sql.speed.Speed;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;

/**
 * The plan of a snapshot that has none: an older agent or a plain Flink wrote it, or it was copied by hand. Or the tree and
 * the steps of a plan that an older runner or another Flink has saved.
 */
public final class RebuiltPlan {
    private RebuiltPlan() {}

    /** Plans the statements that wrote the snapshot again. Where the agent names no others, these are the job's own. */
    public static Plan of(Snapshot snapshot, Configuration current, List<Statement> own, Start start) {
        Configuration config = configOfWriter(current, start);
        List<Statement> script = scriptOfWriter(config, start);
        // Flink's ids depend on the parallelism, by way of the chains of operators.
        Set<Integer> parallelisms = new TreeSet<>(Comparator.reverseOrder());
        snapshot.operators.values().forEach(state -> parallelisms.add(state.getParallelism()));
        parallelisms.add(config.get(CoreOptions.DEFAULT_PARALLELISM));
        Plan plan = null;
        for (int parallelism : parallelisms) {
            try {
                plan = plan(
                        new Configuration(config).set(CoreOptions.DEFAULT_PARALLELISM, parallelism),
                        script,
                        new Plan());
            } catch (StatementException e) {
                throw start.writer == null
                        ? e
                        : own.get(0)
                                .refuse(
                                        "the job's state has no plan yet, and the statements that wrote it do not run with this spec. "
                                                + "Restart the job once with its previous spec, then apply the change");
            }
            if (identify(plan, snapshot)) {
                return plan;
            }
        }
        plan.operators.clear(); // equal ids in different graphs prove nothing
        return plan;
    }

    /** Gives a saved plan the tree and the steps of this runner. It stays as it is if the statements that wrote it are not known, or no longer run. */
    public static void renew(Plan saved, Configuration current, Start start) {
        Plan rebuilt = planAgain(saved, current, start);
        if (rebuilt.tree == null) {
            return;
        }
        rebuilt.script = saved.script;
        Map<Plan.Operator, Integer> numbers = new HashMap<>();
        new Matching(saved, rebuilt, new Snapshot()).predecessors.forEach((now, old) -> {
            numbers.put(old, now.step);
            if (now.stateful && now.step >= 0 && old.step >= 0) {
                keepWhatTheRunKnew(saved.steps.get(old.step), rebuilt.steps.get(now.step));
            }
        });
        saved.operators.forEach(old -> old.step = numbers.getOrDefault(old, -1));
        saved.inserts.forEach(
                (table, inserts) -> inserts.destination = rebuilt.inserts.getOrDefault(table, inserts).destination);
        if (saved.steps.isEmpty()) {
            saved.addresses = rebuilt.addresses;
            saved.fingerprint = rebuilt.fingerprint;
            saved.edition = rebuilt.edition;
        }
        saved.steps = rebuilt.steps;
        saved.tree = rebuilt.tree;
        saved.resolved = rebuilt.resolved;
        saved.spellings.putAll(rebuilt.spellings);
    }

    /** Empty if the statements that wrote a plan are not known, or no longer run. */
    public static Plan planAgain(Plan saved, Configuration current, Start start) {
        try {
            Configuration config = configOfWriter(current, start);
            List<Statement> script = scriptOfWriter(config, start);
            return saved.wasMadeOf(script) ? plan(config, script, saved) : new Plan();
        } catch (StatementException e) {
            return new Plan();
        }
    }

    private static void keepWhatTheRunKnew(Plan.Step saved, Plan.Step rebuilt) {
        rebuilt.identity = saved.identity;
        rebuilt.replay = saved.replay;
        rebuilt.premises.computeIfPresent(
                Premises.OPTION + Premises.findAddressKey(rebuilt),
                (key, address) -> saved.premises.getOrDefault(key, address));
    }

    private static Configuration configOfWriter(Configuration current, Start start) {
        if (start.writerSettings == null) {
            return current;
        }
        Configuration config = new Configuration(current);
        current.keySet().stream().filter(key -> key.startsWith("table.")).forEach(config::removeKey);
        start.writerSettings.forEach(config::setString);
        return config;
    }

    private static List<Statement> scriptOfWriter(Configuration config, Start start) {
        Map<String, String> variables = Variables.of(config, start);
        variables.putAll(start.writerEnv == null ? Map.of() : start.writerEnv);
        return Statement.all(start.writer == null ? start.statements : start.writer, variables);
    }

    private static Plan plan(Configuration config, List<Statement> script, Plan earlier) {
        Session session = new Session(Speed.withoutRules(config), script, CatalogChanges.ranBefore());
        Plan plan = session.batch || session.changes.unplannable() ? new Plan() : session.plan(earlier);
        plan.done = session.changes.ran;
        return plan;
    }

    /** Gives the operators our ids or Flink's, and reports whether these are the snapshot's. */
    private static boolean identify(Plan plan, Snapshot snapshot) {
        Uids.generate(plan.operators, Set.of());
        if (plan.operators.stream().anyMatch(operator -> snapshot.operators.containsKey(operator.id))) {
            return true;
        }
        Set<String> ids = new HashSet<>();
        for (Plan.Operator operator : plan.operators) {
            operator.id = operator.position;
            operator.uid = null;
            ids.add(operator.id);
        }
        return snapshot.operators.keySet().stream().filter(snapshot::hasState).allMatch(ids::contains);
    }
}
