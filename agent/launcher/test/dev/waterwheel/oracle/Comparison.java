package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Holds one table to a promise. Each method returns the rows that break it. */
final class Comparison {
    /** What the old statements have left, and what the new ones have made of it. */
    private final Table old;

    private final Table found;

    /** Of a run without saved state. */
    private final Table atTheEdit;

    private final Table atTheEnd;
    private final List<String> differences = new ArrayList<>();

    Comparison(Table old, Table found, Table atTheEdit, Table atTheEnd) {
        this.old = old;
        this.found = found;
        this.atTheEdit = atTheEdit;
        this.atTheEnd = atTheEnd;
        found.unknown.forEach(row -> differences.add(row + " is taken back, but was never written"));
    }

    List<String> asIfAlwaysRun() {
        all(table -> table.byKey).forEach(key -> expectRow(key, atTheEnd.byKey.get(key)));
        all(table -> table.counts).forEach(row -> expectCount(row, atTheEnd.count(row)));
        return differences;
    }

    /** Old rows can stay whose keys the new statements lack. A row that had no key has none of theirs. */
    List<String> replayed() {
        for (String key : all(table -> table.byKey)) {
            if (atTheEnd.byKey.containsKey(key) || found.byKey.containsKey(key)) {
                expectRow(key, atTheEnd.byKey.getOrDefault(key, old.byKey.get(key)));
            }
        }
        boolean keyed = atTheEnd.counts.isEmpty();
        all(table -> table.counts).forEach(row -> expectCount(row, keyed ? old.count(row) : atTheEnd.count(row)));
        return differences;
    }

    /**
     * The old table, with the changes that the reference makes after the edit. A row that ends as it was at the edit can have been
     * written again or not, since that depends on the order of the inputs.
     *
     * @param inherited the old rows are those of another sink, so the statement need not find them
     */
    List<String> fromNowOn(boolean inherited) {
        boolean findsOldRows = !atTheEnd.appended && !inherited;
        for (String key : all(table -> table.byKey)) {
            String wanted = atTheEnd.byKey.get(key);
            boolean mayStay = Objects.equals(wanted, atTheEdit.byKey.get(key)) && (wanted != null || !findsOldRows);
            if (!mayStay || !Objects.equals(found.byKey.get(key), old.byKey.get(key))) {
                expectRow(key, wanted);
            }
        }
        for (String row : all(table -> table.counts)) {
            int kept = findsOldRows ? Math.min(old.count(row), atTheEdit.count(row)) : old.count(row);
            expectCount(row, kept + atTheEnd.count(row) - atTheEdit.count(row));
        }
        return differences;
    }

    private Set<String> all(Function<Table, Map<String, ?>> part) {
        Set<String> all = new TreeSet<>();
        Arrays.asList(old, found, atTheEdit, atTheEnd)
                .forEach(table -> all.addAll(part.apply(table).keySet()));
        return all;
    }

    private void expectRow(String key, String wanted) {
        if (!Objects.equals(found.byKey.get(key), wanted)) {
            differences.add(key + " has " + found.byKey.getOrDefault(key, "no row") + ", expected "
                    + Objects.toString(wanted, "no row"));
        }
    }

    private void expectCount(String row, int wanted) {
        if (found.count(row) != wanted) {
            differences.add(row + " occurs " + found.count(row) + " times, expected " + wanted);
        }
    }
}
