package dev.waterwheel.sql.tree;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes values and their differences as SQL, for people. No decision reads it. */
final class Wording {
    /** Stands for the value of a variable. */
    static final String HIDDEN = "$(…)";

    private static final int LONGEST = 160;
    private static final String DIGESTS = "[0-9a-f]{24}(,.*)?";

    private Wording() {}

    /** Takes the text of a value that has one of its own. */
    static String of(Value value, String literal) {
        return clipped(literal.isEmpty() ? compose(value) : literal);
    }

    private static String compose(Value value) {
        String name = value.function().replaceFirst("^\\$", "");
        String operands = join(value.all("operands"), ", ");
        if (value.fields.containsKey("path")) {
            return (operands.isEmpty() ? "" : operands + ".") + value.field("path");
        } else if (value.kind.equals(Value.BRANCHES)) {
            return value.operands.stream().map(branch -> branch.sql).distinct().collect(Collectors.joining(" | "));
        } else if (value.parts.containsKey("partitionKeys") || value.parts.containsKey("orderKeys")) {
            String partition = join(value.all("partitionKeys"), ", ");
            return (partition.isEmpty() ? "" : "PARTITION BY " + partition + " ") + "ORDER BY "
                    + join(value.all("orderKeys"), ", ");
        } else if (name.isEmpty()) {
            return join(value.operands, ", ") + (value.field("right").contains("DESC") ? " DESC" : "");
        }
        return call(value, name, operands);
    }

    private static String call(Value value, String name, String operands) {
        List<String> inner = value.operands.stream()
                .map(operand -> operand.origin().field("syntax").equals("BINARY") && !name.matches("AND|OR")
                        ? "(" + operand.sql + ")"
                        : operand.sql)
                .collect(Collectors.toList());
        boolean between = value.field("syntax").equals("BINARY") || name.matches("\\W+|LIKE");
        if (name.endsWith("CAST")) {
            return name + "(" + operands + " AS " + plainType(value.type()) + ")";
        } else if (name.equals("CASE")) {
            StringBuilder text = new StringBuilder("CASE");
            for (int i = 0; i < value.operands.size(); i++) {
                text.append(i % 2 == 1 ? " THEN " : i == value.operands.size() - 1 ? " ELSE " : " WHEN ")
                        .append(value.operands.get(i).sql);
            }
            return text + " END";
        } else if (name.equals("SEARCH")) {
            return inner.get(0) + " IN " + inner.get(1).replaceFirst("^Sarg\\[(.*)]$", "($1)");
        } else if (between && inner.size() > 1) {
            return String.join(" " + name + " ", inner);
        } else if (value.field("syntax").matches("PREFIX|POSTFIX") && inner.size() == 1) {
            return value.field("syntax").equals("PREFIX")
                    ? name.replaceFirst("\\w$", "$0 ") + inner.get(0)
                    : inner.get(0) + " " + name;
        }
        String arguments = operands.isEmpty() && name.equals("COUNT") ? "*" : operands;
        return name + "(" + (value.field("distinct").equals("true") ? "DISTINCT " : "") + arguments + ")"
                + suffix(" FILTER (WHERE ", value.all("filter")) + suffix(" OVER (", value.all("window"));
    }

    private static String suffix(String beginning, List<Value> values) {
        return values.isEmpty() ? "" : beginning + join(values, ", ") + ")";
    }

    static String interval(long millis) {
        for (TimeUnit unit : List.of(TimeUnit.DAYS, TimeUnit.HOURS, TimeUnit.MINUTES, TimeUnit.SECONDS)) {
            if (millis % unit.toMillis(1) == 0) {
                return "INTERVAL '" + millis / unit.toMillis(1) + "' "
                        + unit.name().replaceFirst("S$", "");
            }
        }
        return "INTERVAL '" + millis / 1000.0 + "' SECOND";
    }

    private static String plainType(String type) {
        return asDeclared(type).replace(" NOT NULL", "");
    }

    private static String asDeclared(String type) {
        return type.replace("VARCHAR(2147483647)", "STRING").replaceAll(" CHARACTER SET \"[^\"]*\"", "");
    }

    static String join(Collection<Value> values, String separator) {
        return values.stream().map(value -> value.sql).collect(Collectors.joining(separator));
    }

    /** Such as "GROUP BY: {a} becomes {b}". Values that both lists have are left out. */
    static String change(String what, Collection<Value> old, Collection<Value> now, String separator) {
        List<Value> gone = without(old, now);
        List<Value> added = without(now, old);
        if (readAlike(old, now)) {
            String cause = cause(gone.get(0), added.get(0));
            return cause.contains(HIDDEN) ? "in " + what + " " + quoted(added, separator) + ", " + cause : cause;
        } else if (gone.isEmpty() != added.isEmpty()) {
            return what + (gone.isEmpty() ? " gets " + quoted(added, separator) : " loses " + quoted(gone, separator));
        }
        String was = quoted(gone.isEmpty() ? old : gone, separator);
        String is = quoted(added.isEmpty() ? now : added, separator);
        return what + " " + was + (was.equals(is) ? " gets another order" : " becomes " + is);
    }

    /** Says what an operation would read from its state, and has not put there. */
    static String ofHeld(String operation, Collection<Value> old, Collection<Value> now) {
        List<Value> added = without(now, old);
        if (added.isEmpty() || readAlike(old, now)) {
            return change("the row that " + operation + " saves", old, now, ", ");
        }
        return operation + " now needs " + quoted(added, ", ") + ", which it has not saved for earlier rows";
    }

    /** Whether the values that differ have the same texts. */
    static boolean readAlike(Collection<Value> old, Collection<Value> now) {
        List<Value> gone = without(old, now);
        List<Value> added = without(now, old);
        return !gone.isEmpty() && !added.isEmpty() && quoted(gone, ", ").equals(quoted(added, ", "));
    }

    /** The innermost difference of two values. It names no clause, so all clauses that it reaches have one text. */
    private static String cause(Value old, Value now) {
        String name = listed(now.sql);
        if (!old.sql.equals(now.sql)) {
            return listed(old.sql) + " becomes " + name;
        } else if (old.kind.equals(Value.EVENT_TIME) != now.kind.equals(Value.EVENT_TIME)) {
            return name + (now.kind.equals(Value.EVENT_TIME) ? " gets a watermark" : " loses its watermark");
        } else if (!old.kind.equals(now.kind) || old.operands.size() != now.operands.size()) {
            return name + " comes from another part of the query";
        } else if (old.side() != now.side()) {
            return name + " comes from input " + (now.side() + 1) + " of its join instead of input " + (old.side() + 1);
        }
        for (int i = 0; i < now.operands.size(); i++) {
            Value was = old.operands.get(i);
            Value is = now.operands.get(i);
            if (!was.equals(is)) {
                return cause(was, is);
            }
        }
        return Stream.of(List.of("table", "type"), old.fields.keySet(), now.fields.keySet())
                .flatMap(Collection::stream)
                .filter(field -> !old.field(field).equals(now.field(field)))
                .map(field -> ofField(field, name, old.fields, now.fields))
                .findFirst()
                .orElse(name + " is computed from another type");
    }

    /** Such as: the type of "id": "INTEGER" becomes "BIGINT". */
    static String ofField(String field, String owner, Map<String, String> old, Map<String, String> now) {
        String what = "the " + (field.equals("as") ? "definition" : field) + " of " + owner;
        String was = old.getOrDefault(field, "");
        String is = now.getOrDefault(field, "");
        if (was.matches(DIGESTS) || is.matches(DIGESTS)) {
            return what + " differs";
        }
        return what + ": " + listed(asDeclared(was)) + " becomes " + listed(asDeclared(is));
    }

    /** It names a field of a table, and gives its values only if these are no digests. */
    static String ofTable(String field, Node old, Node now) {
        String key = Option.keyOf(field);
        String what = key.isEmpty() ? field : field.replace(key, "'" + key + "'");
        if (field.equals("name")) {
            return "table " + old.text + " becomes " + now.text;
        } else if (field.equals(Option.CHANGES)) {
            return "the rows of table " + now.text + " change in another way";
        } else if (!old.fields.containsKey(field) || !now.fields.containsKey(field)) {
            return "table " + now.text + (now.fields.containsKey(field) ? " gets the " : " loses the ") + what;
        } else if (now.secrets.containsKey(field) || old.field(field).matches(DIGESTS)) {
            return "the " + what + " of table " + now.text + " differs";
        }
        return "the " + what + " of table " + now.text + ": " + listed(old.field(field)) + " becomes "
                + listed(now.field(field));
    }

    private static String listed(String lines) {
        return "\"" + clipped(lines.replace("\n", ", ")) + "\"";
    }

    private static String clipped(String text) {
        return text.length() > LONGEST ? text.substring(0, LONGEST) + "…" : text;
    }

    static List<Value> without(Collection<Value> values, Collection<Value> others) {
        List<Value> rest = new ArrayList<>(values);
        others.forEach(rest::remove);
        return rest;
    }

    static String quoted(Collection<Value> values, String separator) {
        return "\"" + clipped(join(values, separator)) + "\"";
    }
}
