package dev.waterwheel.sql.tree;

import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Trait;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** One thing in which two trees differ, and the rule that claims it. */
public final class Difference {
    /** What the results mean if the state is kept in spite of a difference. */
    public enum Meaning {
        AS_IF,
        FROM_NOW_ON,
        NOT_KNOWN,
        /** No rule claims the difference. */
        REFUSED
    }

    enum Kind {
        NEW_STATEMENT,
        /** Of several that write one table. */
        REMOVED_STATEMENT,
        /** Another operation, or another table in its place. */
        STRUCTURE,
        /** A field or an expression of an operation. */
        CLAUSE,
        /** The statement reads a value from state that the old one did not put there. */
        HELD,
        FILTER,
        /** An earlier edit has changed a filter, and the state has rows from before it. */
        EARLIER_FILTER,
        WATERMARK,
        RESULT,
        /** A field of a table that the statement reads from a position, looks rows up in, or writes. */
        SOURCE,
        LOOKUP,
        SINK,
        SETTING,
        HINT
    }

    /** For people, in the words of SQL. */
    public final String text;

    public Meaning meaning = Meaning.REFUSED;
    /** The name of the rule that claims it, or why the nearest rule does not; empty: no rule is near. */
    public String reason = "";

    final Kind kind;
    final Edit edit;
    /** Where it is. In a new statement the old one is null, unless it is a table that an old statement reads. */
    final Operation old;

    final Operation now;
    /** The field, setting or column that differs. */
    String name = "";
    /** Of a filter: the conditions that only one of the two has. */
    List<Value> gone = List.of();

    List<Value> added = List.of();
    /** Of a structure: each old operation with state in it has one counterpart. */
    boolean keepsItsHolders;
    /** The old and the new values read alike, and the text tells what differs below them. */
    boolean liesBelow;

    Difference(Kind kind, Edit edit, Operation old, Operation now, String text) {
        this.kind = kind;
        this.edit = edit;
        this.old = old;
        this.now = now;
        this.text = text;
    }

    /** The new statement that it concerns. */
    public Tree.Insert insert() {
        return edit.now;
    }

    /** A difference often follows from one with a lower rank: another key is also another result. */
    public int rank() {
        if (kind == Kind.SINK && name.equals(Option.CHANGES)) {
            return 3;
        }
        boolean follows = kind == Kind.HELD || name.equals(Option.COLUMNS) || liesBelow;
        return kind == Kind.RESULT ? 2 : follows || isOfALength() ? 1 : 0;
    }

    /** Whether it can make the position of a source point into other data. */
    public boolean concernsAPosition() {
        return kind == Kind.SOURCE
                && (!Option.keyOf(name).isEmpty() || name.equals(Option.PLACE) || name.equals(Option.CHANGES));
    }

    /** Whether only the rows that the sink has written can fail to fit. */
    public boolean concernsOnlyTheSink() {
        return kind == Kind.SINK || kind == Kind.RESULT;
    }

    /** The identities of the tables whose rows pass the place where it is. */
    public Set<String> sources() {
        return (now.asker() == null ? now : now.asker()).sources();
    }

    /** Whether an operator of Flink can be the place where it is, or any operator at all if that is not known. */
    public boolean canBeIn(String operator) {
        if (kind != Kind.CLAUSE && kind != Kind.HELD) {
            return true;
        } else if (now.is(Operation.AGGREGATE)) {
            return operator.endsWith("Aggregate");
        }
        return !now.is(Operation.OVER) || operator.matches(".*(Rank|Deduplicate|OverAggregate)");
    }

    public boolean isOfAnIgnoredStart() {
        return kind == Kind.SOURCE
                && isOption("scan\\.startup\\..*")
                && Option.connectorOf(now.table).has(Trait.SEEKABLE);
    }

    boolean isOption(OptionRole role) {
        return role.includes(Option.keyOf(name));
    }

    boolean isOption(Pattern keys) {
        return !Option.keyOf(name).isEmpty() && keys.matcher(Option.keyOf(name)).matches();
    }

    boolean isOption(String keys) {
        return isOption(Pattern.compile(keys));
    }

    /** Whether a column differs only in the declared length of a text. */
    boolean isOfALength() {
        return now.table != null && name.startsWith(Option.COLUMN) && hasTheSameButForLengths(name);
    }

    boolean hasTheSameButForLengths(String column) {
        return Spelling.withoutLengths(old.table.field(column))
                .equals(Spelling.withoutLengths(now.table.field(column)));
    }

    boolean isOfColumns() {
        return name.startsWith(Option.COLUMN) || name.equals(Option.COLUMNS);
    }
}
