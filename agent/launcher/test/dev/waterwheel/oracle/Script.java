package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Statements as tokens. Keywords are in upper case and names in lower case. An option with its value is one token, and so are a
 * qualified name and a keyword of several words.
 */
final class Script {
    static final Pattern OPTION = Pattern.compile("'([^']*)' = '([^']*)'");

    private static final Pattern TOKEN = Pattern.compile(OPTION + "|'[^']*'|IS (NOT )?(DISTINCT FROM|NULL)"
            + "|(GROUP|ORDER|PARTITION) BY|UNION ALL|(LEFT|RIGHT|FULL) JOIN|CREATE (TABLE|VIEW)|INSERT INTO|PRIMARY KEY"
            + "|NOT (ENFORCED|EXISTS|IN)\\b|FOR SYSTEM_TIME AS OF|WATERMARK FOR|SELECT DISTINCT|[\\w.]+|<>|<=|>=|\\S");

    final Span all;

    private Script(List<String> tokens) {
        all = new Span(tokens, 0, tokens.size());
    }

    static Script of(String text) {
        return new Script(TOKEN.matcher(text.replaceAll("[\\s;]+$", ""))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toList()));
    }

    static boolean isName(String token) {
        return !token.isEmpty() && Character.isLowerCase(token.charAt(0));
    }

    /** A qualified name counts as two. */
    static Set<String> names(Span span) {
        return span.tokens().stream()
                .filter(Script::isName)
                .flatMap(name -> Arrays.stream(name.split("\\.")))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    static Map<String, String> options(Span table) {
        Map<String, String> options = new LinkedHashMap<>();
        for (String token : table.tokens()) {
            Matcher option = OPTION.matcher(token);
            if (option.matches()) {
                options.put(option.group(1), option.group(2));
            }
        }
        return options;
    }

    static String option(String key, Object value) {
        return "'" + key + "' = '" + value + "'";
    }

    List<Span> statements() {
        return all.split(";");
    }

    /** The second token of each is the name of what it creates or writes. */
    List<Span> statements(String kind) {
        return statements().stream()
                .filter(statement -> statement.token(0).equals(kind))
                .collect(Collectors.toList());
    }

    /** Of tables and views, by their names. */
    Map<String, Span> declarations() {
        Map<String, Span> declarations = new LinkedHashMap<>();
        statements().stream()
                .filter(statement -> statement.token(0).startsWith("CREATE"))
                .forEach(statement -> declarations.put(statement.token(1), statement));
        return declarations;
    }

    /** The declarations that a span needs, also through views, in the order of the script. */
    List<Span> usedBy(Span span) {
        Set<String> names = names(span);
        List<Span> declarations = new ArrayList<>(declarations().values());
        List<Span> used = new ArrayList<>();
        for (int i = declarations.size() - 1; i >= 0; i--) {
            if (names.contains(declarations.get(i).token(1))) {
                used.add(0, declarations.get(i));
                names.addAll(names(declarations.get(i)));
            }
        }
        return used;
    }

    /** The names of the tables that a span reads from start to end. */
    Set<String> sourcesOf(Span span) {
        return usedBy(span).stream()
                .filter(table -> options(table).containsKey("input"))
                .map(table -> table.token(1))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** The table outside Flink that a declared name stands for. */
    String storedAs(String name) {
        return options(declarations().get(name)).getOrDefault("table-name", "");
    }

    Script with(Span span, Object text) {
        return with(Map.of(span, text.toString()));
    }

    /** Replaces spans that do not overlap. */
    Script with(Map<Span, String> texts) {
        List<String> tokens = new ArrayList<>(all.tokens());
        List<Span> spans = new ArrayList<>(texts.keySet());
        spans.sort(Comparator.<Span>comparingInt(span -> -span.from).thenComparingInt(span -> -span.to));
        for (Span span : spans) {
            tokens.subList(span.from, span.to).clear();
            tokens.addAll(span.from, of(texts.get(span)).all.tokens());
        }
        return new Script(tokens);
    }

    Script renamed(Span scope, UnaryOperator<String> newName) {
        List<String> tokens = new ArrayList<>(all.tokens());
        tokens.subList(scope.from, scope.to)
                .replaceAll(token -> isName(token)
                        ? Arrays.stream(token.split("\\.")).map(newName).collect(Collectors.joining("."))
                        : token);
        return new Script(tokens);
    }

    /** The statements for Flink. Their tables and views get an owner, so that many scripts fit into one job. */
    List<String> ownedBy(String owner, long seed) {
        Set<String> declared = declarations().keySet();
        return renamed(all, name -> declared.contains(name) ? owner + "_" + name : name).statements().stream()
                .map(statement -> statement
                        .toString()
                        .replace("'table-name' = '", option("seed", seed) + ", 'table-name' = '" + owner + "."))
                .collect(Collectors.toList());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Script && all.tokens().equals(((Script) other).all.tokens());
    }

    @Override
    public int hashCode() {
        return all.tokens().hashCode();
    }

    @Override
    public String toString() {
        return statements().stream().map(statement -> statement + ";").collect(Collectors.joining("\n"));
    }
}
