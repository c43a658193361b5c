package dev.waterwheel.oracle;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The scripts before an edit. The head of scripts.sql explains its form. */
final class BaseScripts {
    private static final Pattern CHOICE = Pattern.compile("\\{([^{}]*)}");
    private static final Map<String, String> TEXTS = sections("scripts.sql");
    private static final String SHARED = TEXTS.remove("shared");

    /** Each option with each value that a mutation can give it. */
    static final List<String> OPTIONS = Script.of(TEXTS.remove("options")).all.tokens();

    static final List<String> NAMES = List.copyOf(TEXTS.keySet());

    private BaseScripts() {}

    /** The parts of a resource, by their headings "-- # NAME", without comments. */
    static Map<String, String> sections(String resource) {
        try (InputStream file = BaseScripts.class.getResourceAsStream(resource)) {
            Map<String, String> sections = new LinkedHashMap<>();
            String[] parts = new String(file.readAllBytes(), StandardCharsets.UTF_8).split("(?m)^-- # ");
            for (String part : List.of(parts).subList(1, parts.length)) {
                String[] nameAndText = part.split("\n", 2);
                sections.put(nameAndText[0], nameAndText[1].replaceAll("(?m)^--.*", ""));
            }
            return sections;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Script draw(String name, Chance chance) {
        Map<String, List<Span>> alternatives = Script.of(choose(SHARED, chance)).statements().stream()
                .collect(Collectors.groupingBy(
                        statement -> statement.token(1), LinkedHashMap::new, Collectors.toList()));
        Script shared = Script.of(alternatives.values().stream()
                .map(all -> chance.anyOf(all) + ";")
                .collect(Collectors.joining()));
        Script own = Script.of(choose(TEXTS.get(name), chance));
        return Script.of(shared.usedBy(own.all).stream().map(used -> used + ";").collect(Collectors.joining()) + own);
    }

    private static String choose(String text, Chance chance) {
        return CHOICE.matcher(text)
                .replaceAll(choice -> chance.anyOf(List.of(choice.group(1).split("\\|", -1))));
    }
}
