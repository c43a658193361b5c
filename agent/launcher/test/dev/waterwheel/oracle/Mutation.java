package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Changes a script by its grammar alone. It knows neither what the script means nor what the check looks at, and Flink rejects many results. */
final class Mutation {
    private static final List<Function<Mutation, Script>> KINDS = List.of(
            Mutation::changeName,
            Mutation::rename,
            Mutation::exchangeNames,
            mutation -> mutation.changeWord(Mutation.OPERATORS),
            mutation -> mutation.changeWord(Mutation.KEYWORDS),
            Mutation::changeLiteral,
            Mutation::changeOption,
            Mutation::exchangeTokens,
            Mutation::wrapName,
            Mutation::dropElement,
            Mutation::addElement,
            Mutation::exchangeNeighbours,
            Mutation::exchangeBetweenSeries,
            Mutation::addCondition,
            Mutation::changeColumnsOfResult,
            Mutation::changeStatements);

    /** Each word can stand for the others of its row. */
    private static final List<List<String>> OPERATORS = List.of(
            List.of("=", "<>", "IS NOT DISTINCT FROM", "IS DISTINCT FROM", "<", "<=", ">", ">="),
            List.of("+", "-", "*"),
            List.of("AND", "OR"),
            List.of("IN", "NOT IN"),
            List.of("EXISTS", "NOT EXISTS"),
            List.of("IS NULL", "IS NOT NULL"));

    private static final List<List<String>> KEYWORDS = List.of(
            List.of("SUM", "MIN", "MAX", "COUNT", "AVG"),
            List.of("JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"),
            List.of("UNION ALL", "UNION"),
            List.of("SELECT", "SELECT DISTINCT"),
            List.of("ASC", "DESC"),
            List.of("MINUTE", "HOUR", "DAY"),
            List.of("HOP", "CUMULATE"),
            List.of("BIGINT", "INT", "STRING"));

    private static final List<String> EXPRESSIONS =
            List.of("- %s", "%s + 1", "%s * 2", "MOD(%s, 2)", "COALESCE(%s, 0)", "CAST(%s AS INT)", "UPPER(%s)", "1");
    private static final List<String> TESTS = List.of("= 1", "= 2", "<> 2", "> 1", "< 3", "> 15", "IS NOT NULL");

    private final Script script;
    private final Chance chance;
    private final List<Series> series;
    private final Set<String> declared;

    private Mutation(Script script, Chance chance) {
        this.script = script;
        this.chance = chance;
        series = Series.allIn(script);
        declared = script.declarations().keySet();
    }

    /** The kind is drawn apart from the place. A caller that draws again after a rejection would favour the kinds that always compile. */
    static int anyKind(Chance chance) {
        return chance.below(KINDS.size());
    }

    /** The same script if it has no place for this kind. */
    static Script apply(int kind, Script script, Chance chance) {
        try {
            return KINDS.get(kind).apply(new Mutation(script, chance));
        } catch (NoSuchElementException e) {
            return script;
        }
    }

    private Script changeName() {
        Span place = anyToken(script.all, Script::isName);
        return script.with(place, anyLike(place));
    }

    private Script rename() {
        Span statement = chance.anyOf(script.statements());
        String old = chance.anyOf(Script.names(statement));
        return script.renamed(chance.oneIn(2) ? statement : script.all, name -> name.equals(old) ? old + "2" : name);
    }

    private Script exchangeNames() {
        Span scope = chance.oneIn(2)
                ? chance.anyOf(script.statements())
                : chance.anyOf(chance.anyOf(Select.allIn(script.all)).clauses);
        String one = chance.anyOf(Script.names(scope));
        String other = chance.anyOf(Script.names(scope), name -> !name.equals(one));
        return script.renamed(scope, name -> name.equals(one) ? other : name.equals(other) ? one : name);
    }

    private Script changeWord(List<List<String>> rows) {
        List<String> row = chance.anyOf(rows, words -> words.stream().anyMatch(script.all::has));
        return script.with(anyToken(script.all, row::contains), chance.anyOf(row));
    }

    private Script changeLiteral() {
        Span place = anyToken(script.all, token -> token.matches("\\d+|'\\w*'"));
        String old = place.token(0).replace("'", "");
        Object value = chance.anyOf(Input.REGIONS);
        if (old.matches("\\d+")) {
            long number = Long.parseLong(old);
            value = chance.anyOf(List.of(number + 1, Math.max(1, number - 1), number * 2, number * 10));
        }
        return script.with(place, place.token(0).replace(old, value.toString()));
    }

    private Script changeOption() {
        Span place = anyToken(script.all, Script.OPTION.asMatchPredicate());
        String key = place.token(0).split("=")[0];
        return script.with(place, chance.anyOf(BaseScripts.OPTIONS, option -> option.startsWith(key)));
    }

    private Script exchangeTokens() {
        Span one = anyToken(script.all, token -> !classOf(token).equals(token));
        return exchange(one, anyLike(one));
    }

    private Script wrapName() {
        Span place = anyToken(chance.anyOf(Select.allIn(script.all)).span, this::isColumn);
        return script.with(place, String.format(chance.anyOf(EXPRESSIONS), place));
    }

    private Script dropElement() {
        Series chosen = anySeries(any -> any.elements.size() > 1 || any.kind.equals(Series.CONDITIONS));
        return script.with(chosen.removable(chance.below(chosen.elements.size())), "");
    }

    private Script addElement() {
        Series chosen = anySeries(any -> true);
        Span neighbour = chance.anyOf(chosen.elements);
        String column = chance.anyOf(Input.FIELDS);
        Object added;
        if (chosen.kind.equals("WITH")) {
            added = chance.anyOf(
                    BaseScripts.OPTIONS,
                    option -> script.statements().stream()
                            .filter(neighbour::overlaps)
                            .noneMatch(table -> table.toString().contains(option.split("=")[0])));
        } else if (chosen.kind.equals(Series.COLUMNS)) {
            added = chance.oneIn(3) ? "PRIMARY KEY (" + neighbour.token(0) + ") NOT ENFORCED" : column + " BIGINT";
        } else if (chance.oneIn(2)) {
            added = neighbour.token(0).matches("\\d+") ? 1 + chance.below(4) : column;
        } else {
            added = chance.anyOf(chance.anyOf(series, any -> any.kind.equals(chosen.kind)).elements);
        }
        return script.with(neighbour.end(), chosen.separator + " " + added);
    }

    private Script exchangeNeighbours() {
        List<Span> elements = anySeries(any -> any.elements.size() > 1).elements;
        Span one = chance.anyOf(elements);
        return exchange(one, chance.anyOf(elements, other -> other != one));
    }

    private Script exchangeBetweenSeries() {
        Series one = anySeries(any -> true);
        Series other = chance.anyOf(series, any -> any != one && any.kind.equals(one.kind));
        int index = chance.below(Math.min(one.elements.size(), other.elements.size()));
        return exchange(one.elements.get(index), other.elements.get(index));
    }

    private Script addCondition() {
        Select select = chance.anyOf(Select.allIn(script.all));
        String keyword = chance.anyOf(List.of("WHERE", "WHERE", "ON", "HAVING"));
        Object column = chance.oneIn(3) ? chance.anyOf(Input.FIELDS) : anyToken(select.span, this::isColumn);
        return script.with(
                select.endOf(keyword),
                (select.clauses(keyword).isEmpty() ? keyword : "AND") + " " + column + " " + chance.anyOf(TESTS));
    }

    /** Flink accepts another list of columns only in a query and its sink together. */
    private Script changeColumnsOfResult() {
        Span insert = chance.anyOf(script.statements("INSERT INTO"));
        Span sink = chance.anyOf(
                script.statements("CREATE TABLE"), table -> table.token(1).equals(insert.token(1)));
        Series columns = chance.anyOf(
                series,
                any -> any.kind.equals(Series.COLUMNS) && any.elements.get(0).overlaps(sink));
        Series values =
                chance.anyOf(series, any -> any.kind.equals("SELECT") && any.elements.get(0).from == insert.from + 3);
        int count = Math.min(columns.elements.size(), values.elements.size());
        int one = chance.below(count);
        int other = chance.below(count);
        if (chance.oneIn(2)) {
            Object value = chance.oneIn(2) ? values.elements.get(other) : anyToken(insert, this::isColumn);
            return script.with(Map.of(
                    columns.elements.get(one).end(),
                    ", extra BIGINT",
                    values.elements.get(one).end(),
                    ", " + value));
        } else if (one == other || chance.oneIn(3)) {
            return script.with(Map.of(columns.removable(one), "", values.removable(one), ""));
        }
        return script.with(Map.of(
                columns.elements.get(one), columns.elements.get(other).toString(),
                columns.elements.get(other), columns.elements.get(one).toString(),
                values.elements.get(one), values.elements.get(other).toString(),
                values.elements.get(other), values.elements.get(one).toString()));
    }

    private Script changeStatements() {
        Span one = chance.anyOf(script.statements());
        if (chance.oneIn(2)) {
            return addInsert(chance.oneIn(3) ? script : BaseScripts.draw(chance.anyOf(BaseScripts.NAMES), chance));
        } else if (chance.oneIn(2) && one.from > 0) {
            return script.with(one.part(-1, one.size()), "");
        }
        return exchange(one, chance.anyOf(script.statements(one.token(0))));
    }

    /** Takes an INSERT with a sink of its own. It shares the tables and views whose names this script has too. */
    private Script addInsert(Script donor) {
        String sink = chance.anyOf(donor.statements("INSERT INTO")).token(1);
        Script renamed = donor.renamed(donor.all, name -> name.equals(sink) ? "added" : name);
        Span insert = chance.anyOf(
                renamed.statements("INSERT INTO"), any -> any.token(1).equals("added"));
        List<Span> statements = new ArrayList<>(renamed.usedBy(insert));
        statements.removeIf(used -> script.declarations().containsKey(used.token(1)));
        statements.add(insert);
        String text = statements.stream().map(statement -> statement + ";").collect(Collectors.joining());
        return Script.of(
                script + text.replace(Script.option("table-name", sink), Script.option("table-name", "added")));
    }

    private Script exchange(Span one, Span other) {
        return one.overlaps(other) ? script : script.with(Map.of(one, other.toString(), other, one.toString()));
    }

    /** Draws the kind first, so that rare kinds get their share. */
    private Series anySeries(Predicate<Series> fits) {
        String kind = chance.anyOf(
                series.stream().filter(fits).map(any -> any.kind).distinct().collect(Collectors.toList()));
        return chance.anyOf(series, fits.and(any -> any.kind.equals(kind)));
    }

    /** Draws the statement first, so that the long lists of columns do not get most mutations. */
    private Span anyToken(Span scope, Predicate<String> fits) {
        Span statement =
                chance.anyOf(scope.split(";"), any -> any.tokens().stream().anyMatch(fits));
        return chance.anyOf(statement.singles(), token -> fits.test(token.token(0)));
    }

    private Span anyLike(Span place) {
        String old = place.token(0);
        String wanted = classOf(old);
        return anyToken(
                script.all, token -> !token.equals(old) && classOf(token).equals(wanted));
    }

    /** Tokens of one class can stand in the same places. */
    private String classOf(String token) {
        if (Script.isName(token)) {
            return declared.contains(token) ? "a table" : token.contains(".") ? "a qualified column" : "a column";
        } else if (token.matches("\\d+|'\\w*'")) {
            return token.startsWith("'") ? "a string" : "a number";
        } else if (token.startsWith("'")) {
            return token.split("=")[0];
        }
        return Stream.concat(OPERATORS.stream(), KEYWORDS.stream())
                .filter(row -> row.contains(token))
                .map(Object::toString)
                .findFirst()
                .orElse(token);
    }

    private boolean isColumn(String token) {
        return classOf(token).endsWith("column");
    }
}
