package dev.waterwheel.sql.script;

import dev.waterwheel.sql.StatementException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;

/** A statement in the words of its author, and where they stand in the script. */
public final class Statement {
    /** How Flink says where in a statement something is wrong. */
    private static final Pattern PLACE =
            Pattern.compile(" ?(?:From |At |at )?line (\\d+), column (\\d+)(?: to line \\d+, column \\d+)?(?:: )?");

    /** A text in quotes, a hint, or what does not change a statement: comments, white space and the quotes of names. */
    private static final Pattern NOISE =
            Pattern.compile("('[^']*+'|/\\*\\+)|--[^\\n]*+|/\\*.*?\\*/|[\\s`]++", Pattern.DOTALL);

    private static final Pattern TOKEN = Pattern.compile("('[^']*+')|[^']++");

    /** The beginning of 'key' = 'value', up to a place in its value. */
    private static final Pattern IN_OPTION = Pattern.compile("[(,]'[^']++'=(?:'[^']*+)?$");

    public final String key;
    public final int line;

    /** Counts the statement sets of the script; 0: the statement is in none. */
    public final int set;

    private final String does;
    private final String place;
    private final List<Part> parts = new ArrayList<>();

    /** A piece of the script, or the value of a variable. */
    private static final class Part {
        final int line;
        final int column;
        final String variable;
        final String text;

        /** The ways in which a message can repeat the value of the variable. */
        final List<String> forms;

        Part(JsonNode part, Map<String, String> variables) {
            line = part.get("line").asInt();
            column = part.get("column").asInt();
            variable = part.path("variable").asText();
            String quote = part.path("quote").asText();
            String value = variable.isEmpty() ? part.path("text").asText() : variables.get(variable);
            if (value == null) {
                throw new StatementException(
                        place(line, column) + "$(" + variable
                                + "): there is no such environment variable: set it in spec.env",
                        null);
            }
            String escaped = forLogin(value, part.path("login").asText());
            text = variable.isEmpty() || quote.isEmpty() ? escaped : escaped.replace(quote, quote + quote);
            forms = variable.isEmpty() ? List.of() : List.of(text, escaped, value);
        }

        /** Writes a value so that a line of JAAS gives it back. One that stands alone can bring its own quotes. */
        private static String forLogin(String value, String where) {
            boolean bare = where.equals("bare");
            if (where.isEmpty() || bare && value.matches("\".*\"")) {
                return value;
            }
            String escaped =
                    value.replaceAll("[\\\\\"']", "\\\\$0").replace("\n", "\\n").replace("\r", "\\r");
            return bare ? '"' + escaped + '"' : escaped;
        }
    }

    private Statement(JsonNode step, Map<String, String> variables) {
        does = step.get("do").asText();
        key = step.path("key").asText();
        line = step.get("line").asInt();
        set = step.path("set").asInt();
        place = place(line, step.get("column").asInt());
        for (JsonNode part : step.get("parts")) {
            parts.add(new Part(part, variables));
        }
    }

    public static List<Statement> all(JsonNode steps, Map<String, String> variables) {
        List<Statement> script = new ArrayList<>();
        steps.forEach(step -> script.add(new Statement(step, variables)));
        return script;
    }

    public static String digest(List<Statement> script) {
        return Digests.digest(script.stream()
                .map(statement -> statement.key + statement.written())
                .toArray());
    }

    /** The same for scripts that differ in their layout alone. */
    public static String normalizedDigest(List<Statement> script) {
        return Digests.digest(script.stream()
                .map(statement -> statement.key + statement.normalized())
                .toArray());
    }

    public static String queryDigest(List<Statement> script, String key) {
        return Digests.keyed(key, script.stream().map(Statement::query).toArray());
    }

    /** As {@link #normalized}, with the case of texts and the values of all variables but those in options. */
    private String query() {
        StringBuilder text = new StringBuilder();
        StringBuilder written = new StringBuilder();
        for (Part part : parts) {
            boolean isOption = !part.variable.isEmpty() && endsWithinAnOption(written);
            text.append(isOption ? "$(" + part.variable + ")" : part.text);
            written.append(part.variable.isEmpty() ? part.text : "");
        }
        return key
                + TOKEN.matcher(NOISE.matcher(does("set") ? "" : text).replaceAll("$1"))
                        .replaceAll(token -> Matcher.quoteReplacement(
                                token.group(1) != null
                                        ? token.group()
                                        : token.group().toUpperCase(Locale.ROOT)));
    }

    private static boolean endsWithinAnOption(CharSequence text) {
        return IN_OPTION
                .matcher(NOISE.matcher(text).replaceAll("$1").replace("''", ""))
                .find();
    }

    public boolean hasVariablesInQuery() {
        return parts.stream().anyMatch(part -> !part.variable.isEmpty())
                && !does("set")
                && !query().equalsIgnoreCase(normalized());
    }

    private static String place(int line, int column) {
        return "spec.sql: line " + line + ", column " + column + ": ";
    }

    public boolean does(String what) {
        return does.equals(what);
    }

    /** Whether it is an INSERT, or a query of a try. */
    public boolean readsRows() {
        return does("insert") || does("show");
    }

    public String text() {
        StringBuilder text = new StringBuilder();
        for (Part part : parts) {
            text.append(part.text);
        }
        return text.toString();
    }

    /** The text with the names of its variables, whose values may differ between clusters. */
    public String written() {
        return parts.stream()
                .map(part -> part.variable.isEmpty() ? part.text : "$(" + part.variable + ")")
                .collect(Collectors.joining());
    }

    /** The same for statements that differ in their layout alone. */
    public String normalized() {
        return NOISE.matcher(written()).replaceAll("$1").toUpperCase(Locale.ROOT);
    }

    public StatementException refuse(String why) {
        return new StatementException(place + why, null);
    }

    /** Runs what Flink does with the statement. A failure says where in the script the statement is wrong. */
    public void guard(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | LinkageError e) {
            throw new StatementException(told(e), new Cause(e, this::hide));
        }
    }

    private String told(Throwable failure) {
        String where = place;
        for (Throwable next = failure; next != null; next = next.getCause()) {
            Matcher at = PLACE.matcher(String.valueOf(next.getMessage()));
            if (at.find() && !at.group(1).equals("0")) {
                where = placeOf(Integer.parseInt(at.group(1)), Integer.parseInt(at.group(2)));
                break;
            }
        }
        return where
                + hide(PLACE.matcher(Tables.withOwnNames(Cause.telling(failure)))
                        .replaceAll("")
                        .trim());
    }

    /** Turns a place in the text that Flink got into one in the script. */
    private String placeOf(int line, int column) {
        int atLine = 1;
        int atColumn = 1;
        for (Part part : parts) {
            int ownLine = part.line;
            int ownColumn = part.column;
            for (int i = 0; i < part.text.length(); i++) {
                if (atLine == line && atColumn == column) {
                    return part.variable.isEmpty() ? place(ownLine, ownColumn) : place(part.line, part.column);
                }
                if (part.text.charAt(i) == '\n') {
                    atLine++;
                    ownLine++;
                    atColumn = 1;
                    ownColumn = 1;
                } else {
                    atColumn++;
                    ownColumn += Character.isLowSurrogate(part.text.charAt(i)) ? 0 : 1;
                }
            }
        }
        return place;
    }

    /** Values of variables may be secrets. */
    private String hide(String text) {
        for (Part part : parts) {
            for (String form : part.forms) {
                text = form.length() > 3 ? text.replace(form, "$(" + part.variable + ")") : text;
            }
        }
        return text;
    }
}
