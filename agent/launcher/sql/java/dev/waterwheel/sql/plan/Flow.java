package dev.waterwheel.sql.plan;

import static dev.waterwheel.internals.PlannerMembers.CONDITION;
import static dev.waterwheel.internals.PlannerMembers.EXPRESSION_KIND;
import static dev.waterwheel.internals.PlannerMembers.FILTER_CONDITION;
import static dev.waterwheel.internals.PlannerMembers.NON_EQUI_CONDITION;
import static dev.waterwheel.internals.PlannerMembers.OPERANDS;

import dev.waterwheel.sql.script.Digests;
import dev.waterwheel.sql.script.Tables;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How rows that can change pass one node of the optimized plan. Only there it shows on which side of a join a filter acts. */
public final class Flow {
    public final Lineage step;
    public final List<Flow> inputs;
    public final Reads reads;
    /** The node can update or delete rows that it has written. */
    public final boolean changing;
    /** It is a source, or has keyed state. */
    public final boolean holdsState;
    /** The filters on changing rows since the last operator with state, and those of this node. */
    public final Set<String> filtersOnChanges = new TreeSet<>();
    /** The nodes with state whose rows reach it, and itself if it has state. */
    public final Set<Flow> upstream = new LinkedHashSet<>();

    public Flow(Lineage step, List<Flow> inputs, boolean holdsState) {
        this.step = step;
        this.inputs = inputs;
        this.holdsState = holdsState;
        reads = new Reads(step, inputs.stream().map(input -> input.reads).collect(Collectors.toList()), holdsState);
        changing = Retractions.possible(
                step, inputs.stream().map(input -> input.changing).collect(Collectors.toList()));
        for (int i = 0; i < inputs.size(); i++) {
            upstream.addAll(inputs.get(i).upstream);
            takeFilters(inputs.get(i), i);
        }
        if (holdsState) {
            upstream.add(this);
        }
        if (inputs.isEmpty() ? changing : readsChanges()) {
            ownFilters().stream().filter(text -> !text.isEmpty()).forEach(filtersOnChanges::add);
        }
    }

    private void takeFilters(Flow input, int number) {
        if (!input.changing) {
            return;
        }
        // A source remembers no rows, so what it filters concerns those behind it.
        Set<String> texts = input.holdsState && !input.inputs.isEmpty() ? Set.of() : input.filtersOnChanges;
        boolean join = inputs.size() > 1 && !step.kind.equals("Union");
        long copies = inputs.stream()
                .filter(other -> other.step.origin.equals(input.step.origin))
                .count();
        if (!join && copies > 1) {
            filtersOnChanges.add(Digests.digest(texts, input.step.columns));
        } else {
            texts.forEach(text -> filtersOnChanges.add(join ? number + ":" + text : text));
        }
    }

    private List<String> ownFilters() {
        List<String> own = new ArrayList<>();
        if (step.kind.equals("TableSourceScan")) {
            // A source of files only skips what it can, and Flink filters behind it.
            return List.of(Tables.isFiles(step.table) ? "" : step.attribute("filter"), step.attribute("partitions"));
        } else if (step.kind.equals("LookupJoin")) {
            Stream.of("where", "joinCondition", "filter").map(step::attribute).forEach(own::add);
        }
        Stream.of(
                        CONDITION.ofAny(step.node),
                        FILTER_CONDITION.ofAny(step.node),
                        NON_EQUI_CONDITION.ofAny(step.joinSpec()))
                .flatMap(Flow::conjuncts)
                .forEach(condition -> own.add(step.textOf(condition)));
        return own;
    }

    private static Stream<Object> conjuncts(Object condition) {
        if (condition == null) {
            return Stream.of();
        }
        return EXPRESSION_KIND.call(condition).toString().equals("AND")
                ? OPERANDS.<List<?>>get(condition).stream().flatMap(Flow::conjuncts)
                : Stream.of(condition);
    }

    public boolean readsChanges() {
        return inputs.stream().anyMatch(input -> input.changing);
    }

    /** The nearest nodes with state whose rows arrive here, or this one. */
    Stream<Flow> holders() {
        return holdsState
                ? Stream.of(this)
                : inputs.stream().filter(input -> input.changing).flatMap(Flow::holders);
    }
}
