package dev.waterwheel.oracle;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Neighbouring tokens of a {@link Script}. */
final class Span {
    final int from;
    final int to;

    private final List<String> script;

    Span(List<String> script, int from, int to) {
        this.script = script;
        this.from = from;
        this.to = to;
    }

    List<String> tokens() {
        return script.subList(from, to);
    }

    int size() {
        return to - from;
    }

    /** Counts from the start of the span, and can look beyond it. Empty outside the script. */
    String token(int index) {
        return from + index < 0 || from + index >= script.size() ? "" : script.get(from + index);
    }

    boolean has(String token) {
        return tokens().contains(token);
    }

    Span part(int start, int end) {
        return new Span(script, from + start, from + end);
    }

    /** Without its first token, such as the keyword of a clause. */
    Span rest() {
        return part(1, size());
    }

    /** The empty span behind it. */
    Span end() {
        return part(size(), size());
    }

    boolean overlaps(Span other) {
        return from < other.to && other.from < to;
    }

    /** Starts a new piece at each of the words, unless it is in parentheses or belongs to a CASE or BETWEEN. */
    List<Span> cutBefore(Set<String> words) {
        List<Span> pieces = new ArrayList<>();
        int start = 0;
        int depth = 0;
        boolean between = false;
        for (int i = 0; i < size(); i++) {
            String token = token(i);
            if (token.equals("(") || token.equals("CASE")) {
                depth++;
            } else if (token.equals(")") || token.equals("END")) {
                depth--;
            } else if (depth == 0 && (token.equals("BETWEEN") || between && token.equals("AND"))) {
                between = !between;
            } else if (depth == 0 && i > 0 && words.contains(token)) {
                pieces.add(part(start, i));
                start = i;
            }
        }
        if (start < size()) {
            pieces.add(part(start, size()));
        }
        return pieces;
    }

    List<Span> split(String... separators) {
        return cutBefore(Set.of(separators)).stream()
                .map(piece -> piece.from == from ? piece : piece.rest())
                .collect(Collectors.toList());
    }

    /** What each pair of parentheses encloses, at any depth. */
    List<Span> groups() {
        List<Span> groups = new ArrayList<>();
        Deque<Integer> open = new ArrayDeque<>();
        for (int i = 0; i < size(); i++) {
            if (token(i).equals("(")) {
                open.push(i + 1);
            } else if (token(i).equals(")") && !open.isEmpty()) {
                groups.add(part(open.pop(), i));
            }
        }
        return groups;
    }

    /** Each token as a span of its own. */
    List<Span> singles() {
        List<Span> singles = new ArrayList<>();
        for (int i = 0; i < size(); i++) {
            singles.add(part(i, i + 1));
        }
        return singles;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < size(); i++) {
            boolean call = token(i).equals("(")
                    && token(i - 1).matches("(?!(AS|IN|FROM|JOIN|WITH|OVER|AND|OR|ON|WHERE|SETS)$)[A-Z_]+");
            boolean joined = i == 0 || call || token(i - 1).equals("(") || ",);".contains(token(i));
            text.append(joined ? "" : " ").append(token(i));
        }
        return text.toString();
    }
}
