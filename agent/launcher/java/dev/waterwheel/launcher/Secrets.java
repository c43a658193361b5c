package dev.waterwheel.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Answers with salted hashes of this JobManager's secrets, by which the agent masks them in texts. No value leaves this process.
 * Arguments: the salt, then any number of variable=NAME and file=PATH. The form of the answer is that of secret.Print.
 */
public final class Secrets {
    private static final int MIN = 4, HEAD = 8, MAX = 4096, PRINTS = 2048, FILES = 100, FILE_BYTES = 64 << 10, LINE = 16;
    private static final String NAME = "(?i:password|passwd|passphrase|[._-]pwd|[._-]pass|secret|token|jaas.config|user.info"
            + "|(?:secret|access|api|private|account|storage).?key)";
    private static final Pattern NAMED = Pattern.compile(NAME + "$");
    /** A secret within a longer value: a client may print only that. */
    private static final Pattern PART = Pattern.compile(
            NAME + "[\"']?\\s*[=:]\\s*(?:\"([^\"]*)\"|'([^']*)'|([^\\s;&,]+))|://[^\\s/:@]*:(\\S+)@");
    private static final Pattern SWITCH = Pattern.compile("(?i)true|false|none|null");

    private final Set<String> forms = new LinkedHashSet<>();

    private Secrets() {}

    public static void main(String[] args) throws Exception {
        Secrets secrets = new Secrets();
        for (String arg : List.of(args).subList(1, args.length)) {
            String[] parts = arg.split("=", 2);
            if (parts[0].equals("variable")) {
                secrets.add(System.getenv(parts[1]));
            } else {
                secrets.addFiles(Path.of(System.getenv().getOrDefault("WATERWHEEL_FILES", "/")).resolve(parts[1]));
            }
        }
        secrets.addNamed(System.getenv());
        secrets.addNamed(StreamExecutionEnvironment.getExecutionEnvironment().getConfiguration().toMap());
        Answer.give(Map.of("prints", secrets.prints(args[0])));
    }

    private void addNamed(Map<String, String> all) {
        all.forEach((name, value) -> {
            if (NAMED.matcher(name).find()) {
                add(value);
            }
        });
    }

    private void addFiles(Path path) throws IOException {
        List<Path> files = List.of(path);
        if (Files.isDirectory(path)) {
            try (Stream<Path> all = Files.walk(path, 4)) {
                files = all.filter(Files::isRegularFile).limit(FILES).collect(Collectors.toList());
            }
        }
        for (Path file : files) {
            try {
                if (Files.isReadable(file) && Files.isRegularFile(file) && Files.size(file) <= FILE_BYTES) {
                    add(Files.readString(file));
                }
            } catch (CharacterCodingException e) {
                // a key store, which no message quotes
            }
        }
    }

    private void add(String value) {
        if (value == null) {
            return;
        }
        addForms(value.strip());
        for (Matcher part = PART.matcher(value); part.find(); ) {
            for (int group = 1; group <= part.groupCount(); group++) {
                addForms(part.group(group));
            }
        }
        value.lines().map(String::strip).filter(line -> line.length() >= LINE).forEach(forms::add);
    }

    /** The spellings of a value in one line of a message, in a URL, in quotes, and in a header. */
    private void addForms(String value) {
        if (value == null || value.length() < MIN || SWITCH.matcher(value).matches()) {
            return;
        }
        String line = value.replaceAll("(?U)\\s+", " ");
        forms.addAll(List.of(line, URLEncoder.encode(value, UTF_8), line.replace("\\", "\\\\").replace("\"", "\\\""), line.replace("'", "''"),
                Base64.getEncoder().withoutPadding().encodeToString(value.getBytes(UTF_8))));
    }

    private List<Map<String, Long>> prints(String salt) throws Exception {
        List<Map<String, Long>> prints = new ArrayList<>();
        for (String form : forms) {
            byte[] bytes = form.getBytes(UTF_8);
            int size = Math.min(bytes.length, MAX);
            if (prints.size() < PRINTS) {
                prints.add(Map.of("size", (long) size, "head", sum(salt, bytes, Math.min(size, HEAD)), "sum", sum(salt, bytes, size)));
            }
        }
        return prints;
    }

    private static long sum(String salt, byte[] bytes, int size) throws Exception {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(salt.getBytes(UTF_8));
        digest.update(bytes, 0, size);
        return ByteBuffer.wrap(digest.digest()).getLong();
    }
}
