package dev.waterwheel.sql.tree;

import dev.waterwheel.sql.connectors.OptionRole;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Why a table can have keys that its statements no longer write. It keeps them for good. This is stored as JSON. */
public final class OldKeys {
    static final String AGGREGATES = "the list of aggregates";

    /** The difference that has left them, for people; empty: it is not known what earlier statements have written. */
    public String cause = "";

    /** Their rows now have other keys, so the table would count them twice. Otherwise their rows no longer count. */
    public boolean replaced;

    /** Empty: the new statement is proven to write each key that the old one wrote for the same rows. */
    static Optional<OldKeys> leftBy(Edit edit) {
        if (edit.old == null
                || edit.differences.stream().allMatch(difference -> difference.meaning == Difference.Meaning.AS_IF)) {
            return Optional.empty();
        }
        List<Value> before = keyOf(edit.oldSink).stream().map(Value::origin).collect(Collectors.toList());
        List<Value> after = keyOf(edit.sink).stream().map(Value::origin).collect(Collectors.toList());
        if (!before.equals(after)) {
            return Optional.of(of(Wording.change("the key", before, after, ", "), true));
        }
        return edit.differences.stream()
                .filter(difference -> !keepsAllKeys(difference))
                .sorted(Comparator.comparingInt(Difference::rank))
                .map(difference -> of(difference.text, makesOtherKeys(difference, after)))
                .reduce(OldKeys::orWorse);
    }

    private static OldKeys of(String cause, boolean replaced) {
        OldKeys keys = new OldKeys();
        keys.cause = cause;
        keys.replaced = replaced;
        return keys;
    }

    public OldKeys orWorse(OldKeys other) {
        return other.replaced && !replaced || cause.isEmpty() ? other : this;
    }

    /** The key has the same expressions, and the table gets other values for them, or stores them in another way. */
    private static boolean makesOtherKeys(Difference d, List<Value> key) {
        return d.kind == Difference.Kind.SINK || key.stream().anyMatch(value -> value.depends.contains(d.name));
    }

    /** The values of a sink's primary key. */
    static List<Value> keyOf(Operation sink) {
        List<String> columns = List.of(sink.table.field(Option.COLUMNS).split("\n"));
        String key = ", " + sink.table.field("PRIMARY KEY") + ", ";
        return IntStream.range(0, columns.size())
                .filter(i -> key.contains(", " + columns.get(i) + ", "))
                .mapToObj(sink.uses.get(Operation.RESULT)::get)
                .collect(Collectors.toList());
    }

    /** A value that a key or a filter is made of shows in these too, so other values may differ. */
    private static boolean keepsAllKeys(Difference d) {
        if (d.meaning == Difference.Meaning.AS_IF || d.meaning == Difference.Meaning.NOT_KNOWN) {
            return true;
        }
        if (d.isOption(Option.OF_WATERMARKS) || d.isOption(OptionRole.LOST_POSITION)) {
            return true;
        }
        switch (d.kind) {
            case RESULT:
            case HELD:
            case WATERMARK:
            case EARLIER_FILTER:
            case LOOKUP:
            case HINT:
                return true;
            case CLAUSE:
                return d.name.equals(AGGREGATES) || d.name.equals(Operation.OVER);
            case SETTING:
                return d.name.equals("table.exec.state.ttl")
                        || Option.OF_WATERMARKS.matcher(d.name).matches();
            case SINK:
                return d.isOfColumns()
                        ? !isColumnOfKey(d)
                        : d.name.matches("name|" + Option.CHANGES) || d.isOption("value\\..*");
            default:
                return onlyAddsRows(d) && LastingKeys.hold(d.edit.sink, keyOf(d.edit.sink));
        }
    }

    private static boolean isColumnOfKey(Difference d) {
        return Stream.of(d.now.table.field("PRIMARY KEY").split(", "))
                .anyMatch(name -> d.name.equals(Option.COLUMN + name));
    }

    private static boolean onlyAddsRows(Difference d) {
        if (d.kind == Difference.Kind.FILTER) {
            return d.added.stream()
                    .allMatch(added -> d.old.filters.keySet().stream().anyMatch(old -> Bound.implies(old, added)));
        } else if (d.kind != Difference.Kind.SOURCE) {
            return false;
        } else if (d.isOption("scan\\.startup\\..*")) {
            return d.isOption("scan\\.startup\\.mode") || !d.now.table.fields.containsKey(d.name);
        }
        return d.isOption(OptionRole.PARTS)
                ? Option.readsAllOf(d.old.table, d.now.table)
                : d.isOption("(.*\\.)?ignore-parse-errors");
    }
}
