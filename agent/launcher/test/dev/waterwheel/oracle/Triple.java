package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** A query, an edit of it, and an input; with the answer that docs/sql.md promises if the edit keeps the state. */
final class Triple {
    private static final List<String> FILTERS = List.of(
            "TRUE",
            "firm = 1",
            "firm = 2",
            "status = 1",
            "status IN (1, 2)",
            "status <> 1",
            "cents > 60",
            "cents > 20",
            "cents < 40",
            "MOD(id, 2) = 0",
            "MOD(id, 2) = 1",
            "firm = 1 AND cents > 20",
            "firm = CAST(1 AS BIGINT)",
            "firm = CAST(2 AS BIGINT)",
            "firm BETWEEN 2 AND 2",
            "firm = 2 OR status = 3");

    private static final List<String> HAVING = List.of("TRUE", "{last} > 90", "{last} < 300");

    private static final List<List<String>> OTHER_PARTS = List.of(
            List.of("SUM(cents)", "SUM(firm)"),
            List.of("MAX(", "MIN("),
            List.of("cents DESC", "cents ASC"),
            List.of("shop", "status"),
            List.of("<= 3", "<= 4"),
            List.of("'6' HOUR", "'4' HOUR"),
            List.of("r.cents FROM", "r.status FROM"),
            List.of("> 50", "> 70"));

    final Version before = new Version();
    final Version after;

    /** For people. */
    final List<String> edits = new ArrayList<>();

    Triple(Query query, Input left, Input right, long seed, String filter) {
        before.query = query;
        before.inputs = List.of(left, right);
        before.filters = List.of(filter, "TRUE");
        before.seed = seed;
        after = before.copy();
    }

    static Triple random(Random random) {
        Query query = anyOf(Query.ALL, random);
        List<Input> inputs = query.timed
                ? List.of(Input.APPENDED)
                : List.of(Input.APPENDED, Input.APPENDED, Input.CHANGELOG, Input.UPSERTS);
        Triple triple = new Triple(
                query, anyOf(inputs, random), anyOf(inputs, random), random.nextInt(1 << 30), anyOf(FILTERS, random));
        triple.before.upserts = random.nextBoolean();
        triple.after.upserts = triple.before.upserts;
        if (random.nextBoolean()) {
            triple.inline();
        }
        triple.edit(random);
        if (random.nextInt(4) == 0) {
            triple.edit(random);
        }
        return triple;
    }

    private static <T> T anyOf(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }

    private void edit(Random random) {
        int kind = random.nextInt(16);
        if (kind < 6) {
            String old = before.filters.get(0);
            boolean otherConstant = kind < 3 && old.matches(".*= (CAST\\()?[12].*");
            if (otherConstant) {
                filter(
                        0,
                        old.matches(".*= (CAST\\()?1.*")
                                ? old.replaceFirst("(= (CAST\\()?)1", "$12")
                                : old.replaceFirst("(= (CAST\\()?)2", "$11"));
            } else {
                filter(before.query.text.contains("{r}") ? random.nextInt(3) / 2 : 0, anyOf(FILTERS, random));
            }
        } else if (kind < 9) {
            after.shifted = kind == 8 ? 0 : before.query.columns - 1;
            edits.add("another expression for column " + after.shifted);
        } else if (kind == 9 && before.query.totals) {
            before.having = anyOf(HAVING, random);
            after.having = anyOf(HAVING, random);
            edits.add("HAVING " + before.having + " → " + after.having);
        } else if (kind == 10 && after.added == null) {
            add(anyOf(List.of(Query.SUMS, Query.COPY, Query.TOP), random));
        } else if (kind == 11) {
            List<List<String>> fitting = OTHER_PARTS.stream()
                    .filter(part -> before.query.text.contains(part.get(0)))
                    .collect(Collectors.toList());
            List<String> part = fitting.isEmpty() ? List.of("cents", "status") : anyOf(fitting, random);
            after.query = before.query.with(part.get(0), part.get(1));
            edits.add(part.get(0) + " → " + part.get(1));
        } else if (kind == 12 && before.query.text.contains("tag")) {
            after.tag = "2";
            edits.add("another constant");
        } else if (kind == 13 && after.suffix.isEmpty() && random.nextBoolean()) {
            after.seed += 2;
            edits.add("other data");
        } else if (kind % 2 == 0 && after.moreOptions.isEmpty() && after.seed == before.seed) {
            after.suffix = "_renamed";
            edits.add("another name for the sources");
        } else if (after.suffix.isEmpty()) {
            after.moreOptions = ", 'scan.fetch-size' = '10'";
            edits.add("an option of the sources");
        }
    }

    Triple inline() {
        before.inline = true;
        after.inline = true;
        return this;
    }

    Triple filter(int side, String filter) {
        List<String> filters = new ArrayList<>(after.filters);
        filters.set(side, filter);
        after.filters = filters;
        edits.add("WHERE " + before.filters.get(side) + " → " + filter + (side == 0 ? "" : " on the right"));
        return this;
    }

    Triple add(Query query) {
        if (query != before.query) {
            after.added = query;
            edits.add("a new INSERT: " + query.name);
        }
        return this;
    }

    /**
     * The statements that give the promised tables without any state. An appended row counts as the filters and constants were
     * when it was read. Changing rows count as if the new statements had always run.
     */
    Version promised() {
        Version promised = after.copy();
        promised.added = null;
        List<String> filters = new ArrayList<>();
        for (int side = 0; side < 2; side++) {
            boolean byPhase = before.inputs.get(side) == Input.APPENDED
                    && !before.filters.get(side).equals(after.filters.get(side));
            filters.add(
                    byPhase
                            ? "CASE phase WHEN 1 THEN " + before.filters.get(side) + " ELSE " + after.filters.get(side)
                                    + " END"
                            : after.filters.get(side));
        }
        promised.filters = filters;
        if (before.inputs.get(0) == Input.APPENDED && !before.tag.equals(after.tag)) {
            promised.tag = "CASE phase WHEN 1 THEN " + before.tag + " ELSE " + after.tag + " END";
        }
        return promised;
    }

    /** The same for the new INSERT. It sees only the appended rows that come after the edit. */
    Version promisedOfAdded() {
        Version promised = after.copy();
        promised.query = after.added;
        promised.added = null;
        promised.shifted = -1;
        promised.having = "TRUE";
        String filter = after.hasInlineFilter() ? "TRUE" : after.filters.get(0);
        promised.filters =
                List.of(before.inputs.get(0) == Input.APPENDED ? "phase = 2 AND (" + filter + ")" : filter, "TRUE");
        return promised;
    }

    /** Earlier results stay as they are. This is what the new expression makes of one. */
    List<Long> rewritten(List<Long> row) {
        List<Long> values = new ArrayList<>(row);
        if (after.shifted >= 0 && values.get(after.shifted) != null) {
            values.set(after.shifted, values.get(after.shifted) + Version.SHIFT);
        }
        return values;
    }

    @Override
    public String toString() {
        List<Input> inputs = before.inputs.subList(0, before.query.text.contains("{r}") ? 2 : 1);
        return before.query.name + " of " + inputs + (before.hasInlineFilter() ? " inline" : "") + " WHERE "
                + before.filters.get(0) + (before.upserts && before.query.keys > 0 ? ", as upserts: " : ": ") + edits;
    }
}
