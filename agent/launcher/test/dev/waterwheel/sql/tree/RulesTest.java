package dev.waterwheel.sql.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RulesTest {
    @Test
    void theManualHasEachRuleUnderItsMeaning() throws IOException {
        String[] sections = Files.readString(Path.of("../../docs/sql.md"))
                .split("These rules keep state as if|These rules keep state from now on|### What is not proven");

        List<String> missing = Rules.ALL.stream()
                .filter(rule -> !sections[rule.meaning.ordinal() + 1]
                        .toLowerCase(Locale.ROOT)
                        .contains(rule.name.toLowerCase(Locale.ROOT)))
                .map(rule -> rule.name)
                .collect(Collectors.toList());

        assertEquals(List.of(), missing);
    }
}
