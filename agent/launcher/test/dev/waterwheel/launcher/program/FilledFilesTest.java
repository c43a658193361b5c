package dev.waterwheel.launcher.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FilledFilesTest {
    private static final String PIPELINE = "org.apache.flink.cdc.cli.CliFrontend";
    private static final String PASSWORD = "*a: \"b\" #c\\n'$1\n$(PORT)";

    @TempDir
    Path files;

    @TempDir
    Path copies;

    private FilledFiles filled;

    @BeforeEach
    void setUp() throws IOException {
        filled = new FilledFiles(files, copies, Map.of("PASSWORD", PASSWORD, "PORT", "5432", "PIN", "007"));
        Files.writeString(files.resolve("a.yaml"), "port: $(PORT)\n");
    }

    @Test
    void aValueInYamlCanHaveAnyCharacter() throws IOException {
        for (String line : List.of(
                "a: $(PASSWORD)", "a: '$(PASSWORD)' # why", "- a: \"$(PASSWORD)\"\r", "b:\n  a: $(PASSWORD)\n")) {
            assertEquals(
                    PASSWORD,
                    new YAMLMapper()
                            .readTree(filled.fill("a.yml", line))
                            .findValue("a")
                            .asText(),
                    line);
        }
    }

    @Test
    void numbersStayNumbersUnlessThatChangesThem() throws IOException {
        assertEquals("a: 5432\nb: \"5432\"\nc: \"007\"", filled.fill("a.yaml", "a: $(PORT)\nb: '$(PORT)'\nc: $(PIN)"));
    }

    @Test
    void elsewhereOnlyVariablesThatExistAreReplaced() throws IOException {
        assertEquals("url: db:5432 $(date) $(PORT)", filled.fill("a.yaml", "url: db:$(PORT) $(date) $$(PORT)"));
        assertEquals("a: " + PASSWORD, filled.fill("a.txt", "a: $(PASSWORD)"));
    }

    @Test
    void aMissingValueIsNamed() {
        Exception e = assertThrows(VariableMissing.class, () -> filled.fill("a.yaml", "\npassword: $(TYPO)"));
        assertEquals("a.yaml, line 2: the variable TYPO is not set", e.getMessage());
    }

    @Test
    void filesAreTextForOtherPrograms() throws IOException {
        assertEquals(files + "/a.yaml", filled.argument("$(WATERWHEEL_FILES)/a.yaml", "shop.App"));
        assertEquals(files.toString(), filled.argument("$(WATERWHEEL_FILES)", PIPELINE));
    }

    @Test
    void anArgumentNamesAPrivateCopy() throws IOException {
        Path copy = Path.of(filled.argument("$(WATERWHEEL_FILES)/a.yaml", PIPELINE));
        assertEquals("port: 5432\n", Files.readString(copy));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)));
        assertEquals(copy.toString(), filled.argument(files + "/a.yaml", PIPELINE));
        assertEquals("--config=" + copy, filled.argument("--config=$(WATERWHEEL_FILLED)/a.yaml", "shop.App"));
    }
}
