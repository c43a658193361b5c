package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A script, an edit of it, and an input; and what the oracle has found out about them. */
final class Triple {
    /** Of the base script. */
    final String title;

    final Script before;
    final Script after;
    final long seed;

    /** Owns its tables and views in the job of a batch. */
    String name;

    Verdict verdict;
    boolean replayed;

    /** It is refused, but has the right tables for this input if the owner keeps the state. */
    boolean harmless;

    /** Why it cannot be judged; null: it can. */
    String setAside;

    /** How the tables break the verdict. */
    final List<String> faults = new ArrayList<>();

    Triple(String title, Script before, Script after, long seed) {
        this.title = title;
        this.before = before;
        this.after = after;
        this.seed = seed;
    }

    boolean isKept() {
        return setAside == null && verdict != null && verdict.keeps();
    }

    boolean isRefused() {
        return setAside == null && verdict != null && !verdict.keeps();
    }

    boolean isWrong() {
        return setAside == null && !faults.isEmpty();
    }

    List<String> sinks() {
        return after.statements("INSERT INTO").stream()
                .map(insert -> insert.token(1))
                .distinct()
                .collect(Collectors.toList());
    }

    /** Marks the statements that differ. */
    @Override
    public String toString() {
        List<String> olds = List.of(before.toString().split("\n"));
        List<String> news = List.of(after.toString().split("\n"));
        List<String> lines = new ArrayList<>(List.of(title + ", input " + seed, "-- before"));
        olds.forEach(old -> lines.add((news.contains(old) ? "  " : "- ") + old));
        lines.add("-- after");
        news.forEach(now -> lines.add((olds.contains(now) ? "  " : "+ ") + now));
        if (verdict != null) {
            verdict.lines.forEach((sink, line) -> lines.add("verdict on " + sink + ": " + line));
        }
        lines.addAll(faults);
        return String.join("\n    ", lines);
    }
}
