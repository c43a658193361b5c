package dev.waterwheel.launcher.program;

import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.jars.Jar;
import dev.waterwheel.launcher.jars.Jars;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.configuration.Configuration;

/**
 * Gives a program copies of the job's files in which $(NAME) is the value of a variable. The values may be secrets, so the
 * copies exist only in this JobManager's temporary directory. Spec.FilledVariables chooses the same files.
 */
final class FilledFiles {
    private static final String FILES = "$(" + UserCode.FILES + ")";
    private static final String FILLED = "$(WATERWHEEL_FILLED)";
    private static final Pattern REFERENCE = Pattern.compile("(\\$?)\\$\\(([A-Za-z_]\\w*)\\)");

    /** A line of YAML whose value is one reference: what precedes it, its quote, the name, and what follows. */
    private static final Pattern YAML_VALUE =
            Pattern.compile("(\\s*(?:- +)?(?:[\\w.\"'-]+: +|- +))([\"']?)\\$\\(([A-Za-z_]\\w*)\\)\\2(\\s+#.*|\\s*)");

    private static final Pattern NUMBER_OR_SWITCH = Pattern.compile("0|[1-9][0-9]{0,8}|true|false");

    private final Path files;
    private final Path copies;
    private final Map<String, String> variables;

    FilledFiles(Path files, Path copies, Map<String, String> variables) {
        this.files = files;
        this.copies = copies;
        this.variables = variables;
    }

    /** The arguments of a program, with paths in place of the references to its files. */
    static String[] arguments(Configuration config, String entryClass, String[] args) throws IOException {
        String files = System.getenv(UserCode.FILES);
        if (files == null) {
            return args;
        }
        FilledFiles filled =
                new FilledFiles(Path.of(files), Jars.DIRECTORY.resolveSibling("filled"), variables(config));
        String[] resolved = new String[args.length];
        for (int i = 0; i < args.length; i++) {
            resolved[i] = filled.argument(args[i], entryClass);
        }
        return resolved;
    }

    /** A shared Flink on a host has started before its job, so the agent's variables come in a file. */
    private static Map<String, String> variables(Configuration config) throws IOException {
        Map<String, String> all = new HashMap<>(System.getenv());
        String file = config.getString("waterwheel.variables", "");
        if (!file.isEmpty()) {
            for (String entry : Files.readString(Path.of(file)).split("\0")) {
                String[] parts = entry.split("=", 2);
                all.put(parts[0], parts[1]);
            }
        }
        return all;
    }

    String argument(String given, String entryClass) throws IOException {
        String arg = given.replace(FILES, files.toString());
        boolean fillsAll = Connectors.ALL.stream().anyMatch(connector -> connector.needsFilledFiles(entryClass));
        String marker = (arg.contains(FILLED) || !fillsAll ? FILLED : files) + "/";
        int at = arg.indexOf(marker);
        return at < 0 ? arg : arg.substring(0, at) + copy(arg.substring(at + marker.length()));
    }

    /** The path of the filled copy, or that of the file itself if nothing in it is replaced. */
    private Path copy(String name) throws IOException {
        Path file = files.resolve(name);
        String text;
        try {
            text = Files.isRegularFile(file) ? Files.readString(file) : "";
        } catch (CharacterCodingException e) {
            return file;
        }
        String filled = fill(name, text);
        if (filled.equals(text)) {
            return file;
        }
        Path directory = Files.createDirectories(copies.resolve(Jar.hash(name)));
        Path part =
                Files.writeString(Files.createTempFile(directory, "", ".part"), filled); // only its owner can read it
        return Files.move(part, directory.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    }

    String fill(String name, String text) throws IOException {
        boolean isYaml = name.endsWith(".yaml") || name.endsWith(".yml");
        String[] lines = text.split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            Matcher whole = YAML_VALUE.matcher(lines[i]);
            if (!isYaml || !whole.matches()) {
                lines[i] = REFERENCE
                        .matcher(lines[i])
                        .replaceAll(found -> Matcher.quoteReplacement(
                                found.group(1).isEmpty()
                                        ? variables.getOrDefault(found.group(2), found.group())
                                        : found.group().substring(1)));
                continue;
            }
            String value = variables.get(whole.group(3));
            if (value == null) {
                throw new VariableMissing(
                        name + ", line " + (i + 1) + ": the variable " + whole.group(3) + " is not set");
            }
            boolean isBare =
                    whole.group(2).isEmpty() && NUMBER_OR_SWITCH.matcher(value).matches();
            lines[i] = whole.group(1) + (isBare ? value : Answer.JSON.writeValueAsString(value)) + whole.group(4);
        }
        return String.join("\n", lines);
    }
}
