package dev.waterwheel.oracle;

import dev.waterwheel.oracle.SalesQuery.Shape;
import dev.waterwheel.sql.Scripts;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;

/** A source with a drawn past, a statement that is edited, and often one that shares the source and stays as it is. */
final class ReplayCase {
    final SalesLog source;
    final SalesQuery before;
    final SalesQuery after;
    final List<SalesQuery> others = new ArrayList<>();

    /** Retention takes a head before the replay is proven, or between that and its first read. */
    final boolean losesHeadBefore;

    final boolean losesHeadDuring;

    long deletedDuring;
    boolean edited;
    Verdict verdict;

    /** The heading under which the report counts it. */
    String outcome = "";

    final Set<String> faults = new LinkedHashSet<>();

    private final String name;

    /** With keepsState, the edit is meant to be right from now on, and is replayed on request. */
    ReplayCase(String name, SalesLog source, boolean keepsState, Chance chance) throws Exception {
        this.name = name;
        this.source = source;
        List<Shape> shapes = keepsState
                ? List.of(Shape.TOTAL, Shape.BY_HOUR, Shape.LATEST, Shape.COPY)
                : List.of(
                        Shape.TOTAL,
                        Shape.TOTAL,
                        Shape.BY_HOUR,
                        Shape.BY_HOUR,
                        Shape.PAIRS,
                        Shape.TOP_BY_PLACE,
                        Shape.TOP_BY_SALE);
        before = new SalesQuery(name + "_edited", source.onlyAppends() ? chance.anyOf(shapes) : Shape.TOTAL, source);
        before.above = chance.oneIn(3) ? 40_000 : 0;
        before.having = chance.oneIn(5) ? chance.anyOf(List.of("<", ">")) : "";
        after = before.copy();
        after.above = chance.oneIn(4) ? chance.anyOf(List.of(0, 20_000, 80_000)) : before.above;
        after.stored += chance.oneIn(4) ? "_new" : "";
        if (keepsState) {
            before.above = 30_000;
            after.above = chance.oneIn(5) ? 80_000 : 10_000;
            after.plus = before.shape == Shape.BY_HOUR || before.shape == Shape.COPY ? 1 : 0;
            after.stored = after.plus == 0 ? before.stored : after.stored;
        } else {
            boolean canTakeTheLast = before.shape == Shape.TOTAL && source.onlyAppends();
            List<String> totals = source.input == Input.CHANGELOG ? List.of("COUNT") : List.of("MAX", "COUNT");
            after.total = canTakeTheLast && chance.oneIn(3) ? "LAST_VALUE" : chance.anyOf(totals);
            after.places = chance.oneIn(4) ? 1 : 3;
            after.lowerCase = chance.oneIn(8);
        }
        if (!chance.oneIn(3)) {
            others.add(new SalesQuery(
                    name + "_other",
                    chance.oneIn(4) && source.onlyAppends() ? Shape.TOP_BY_PLACE : Shape.TOTAL,
                    source));
        }
        losesHeadBefore = chance.oneIn(5);
        losesHeadDuring = !losesHeadBefore && !(source instanceof SalesFiles) && chance.oneIn(7);
    }

    void expectAFailure() {
        Stream.concat(Stream.of(before, after), others.stream()).forEach(query -> query.isAhead = true);
    }

    /** One statement without a mini-batch would keep it from the whole job. */
    boolean worksInBatches() {
        return Stream.of(before, after)
                .allMatch(query -> Scripts.worksInBatches(Settings.DELAY.forPlanner(), statementsWith(query)));
    }

    List<String> statements() {
        return statementsWith(edited ? after : before);
    }

    private List<String> statementsWith(SalesQuery query) {
        List<String> all = new ArrayList<>(List.of(source.declaration()));
        all.addAll(query.statements());
        others.forEach(other -> all.addAll(other.statements()));
        return all;
    }

    void hear(JsonNode answer) {
        verdict = new Verdict(answer, name);
    }

    /** The tables whose own lines say that they lose history. */
    Stream<String> losing() {
        return verdict.lines.keySet().stream()
                .filter(sink -> verdict.says(sink, "replay loses"))
                .map(sink -> name + "_" + sink);
    }

    /** The expected tables lack the skipped records too. */
    boolean isCalledExact() {
        String onlySkips =
                "(?s).*replay loses \\d+ records? of source \\w+ that a seek has skipped \\([^()]*\\)(?!, and).*";
        return edited
                && (verdict.says("edited", "replay is exact")
                        || verdict.lines.getOrDefault("edited", "").matches(onlySkips));
    }

    /** The tables that must be right, and are not. */
    Stream<SalesQuery> wrongTables() {
        Stream<SalesQuery> promised = Stream.concat(
                Stream.of(after).filter(query -> isCalledExact() && deletedDuring == 0),
                others.stream().filter(query -> !verdict.says("other", "replay loses")));
        return promised.filter(query -> !query.found().equals(query.expected()));
    }

    void judgeTables() {
        wrongTables().forEach(this::blame);
    }

    /** A replay could mend a total that the first run has got wrong. */
    void judgeFirstTotal() {
        if (before.shape == Shape.TOTAL && !before.found().equals(before.expected())) {
            blame(before);
        }
    }

    private void blame(SalesQuery query) {
        faults.add(query.name + " has " + query.found() + ", expected " + query.expected());
    }

    void judgeAccount() {
        long skipped = ReplayGauges.of(source.name, "replaySkipped").sum();
        if (!ReplayGauges.hasEnded(source.name)) {
            faults.add("the replay does not end");
        } else if (skipped != deletedDuring) {
            faults.add("the account has " + skipped + " skipped records, and Kafka has deleted " + deletedDuring);
        }
        if (!source.skipped.isEmpty() && !verdict.says("edited", "that a seek has skipped")) {
            faults.add("the verdict does not name the skipped records " + source.skipped.keySet());
        }
        boolean isRight = after.found().equals(after.expected());
        outcome = isCalledExact()
                ? skipped > 0 ? "exact_but_overtaken" : "exact"
                : isRight ? "loses_history_but_is_right" : "loses_history";
    }

    @Override
    public String toString() {
        return String.join(
                "\n    ",
                name + " " + source.story + " " + source.options(),
                before.statements().get(1),
                after.statements().get(1) + " → " + after.stored,
                verdict.lines.toString(),
                String.join("\n    ", faults));
    }
}
