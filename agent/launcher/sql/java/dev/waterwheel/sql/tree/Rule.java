package dev.waterwheel.sql.tree;

import dev.waterwheel.sql.tree.Difference.Kind;
import dev.waterwheel.sql.tree.Difference.Meaning;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Names one kind of difference with which state stays right, and the conditions for that. */
final class Rule {
    final String name;
    final Meaning meaning;

    private Predicate<Difference> about;
    /** Each with what the owner is told if it does not hold. */
    private final Map<Predicate<Difference>, String> conditions = new LinkedHashMap<>();

    Rule(String name, Meaning meaning, Kind... kinds) {
        this.name = name;
        this.meaning = meaning;
        about = difference -> List.of(kinds).contains(difference.kind);
    }

    /** Narrows which differences the rule is about. */
    Rule when(Predicate<Difference> is) {
        about = about.and(is);
        return this;
    }

    Rule needs(Predicate<Difference> condition, String otherwise) {
        conditions.put(condition, otherwise);
        return this;
    }

    boolean isAbout(Difference difference) {
        return about.test(difference);
    }

    /** Why the rule does not claim a difference that it is about; empty: it does. */
    Optional<String> obstacle(Difference difference) {
        return conditions.entrySet().stream()
                .filter(condition -> !condition.getKey().test(difference))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
