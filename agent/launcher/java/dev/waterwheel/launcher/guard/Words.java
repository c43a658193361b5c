package dev.waterwheel.launcher.guard;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The texts in an operator's own code: its fields, the constants of its classes, and its pickled functions in Python. The name
 * of a state is mostly among them. Each is kept as 16 bits, which tell nothing of a password.
 */
public final class Words {
    /** What Flink puts before the name of a state in Python. */
    private static final String PYTHON_PREFIX = "python-state-";

    private static final int MOST_CLASSES = 30;
    private static final int MOST_WORDS = 2000;
    private static final int MOST_BYTES = 1 << 20;
    private static final int LONGEST = 120;

    /** Stands before the length of a short text in a pickle. In a class file, 0 does. */
    private static final byte PICKLED_TEXT = (byte) 0x8c;

    private Words() {}

    /** Takes all objects that belong to an operator. The result is empty if they have too many words to tell anything. */
    static Set<Integer> of(Object operator, List<Object> parts) {
        Set<Integer> words = new TreeSet<>();
        Set<Class<?>> classes = new LinkedHashSet<>(List.of(operator.getClass()));
        for (Object part : parts) {
            if (part instanceof String) {
                words.add(code((String) part));
            } else if (part instanceof byte[]) {
                addTexts((byte[]) part, words);
            }
            for (Class<?> type = part.getClass(); GraphReader.isUsers(type); type = type.getSuperclass()) {
                classes.add(type);
            }
        }
        classes.stream().limit(MOST_CLASSES).forEach(type -> addTexts(classFile(type), words));
        return words.size() > MOST_WORDS ? Set.of() : words;
    }

    public static boolean has(Set<Integer> words, String state) {
        return words.contains(code(shown(state)));
    }

    /** The name of a state as its program wrote it. */
    public static String shown(String state) {
        return state.startsWith(PYTHON_PREFIX) ? state.substring(PYTHON_PREFIX.length()) : state;
    }

    private static int code(String word) {
        int hash = word.hashCode();
        return (hash ^ hash >>> 16) & 0xffff;
    }

    private static void addTexts(byte[] bytes, Set<Integer> words) {
        int end = Math.min(bytes.length, MOST_BYTES);
        for (int at = 2; at < end; at++) {
            int length = bytes[at - 1];
            boolean marked = bytes[at - 2] == 0 || bytes[at - 2] == PICKLED_TEXT;
            if (marked && length > 0 && length <= LONGEST && at + length <= end) {
                String text = new String(bytes, at, length, StandardCharsets.UTF_8);
                // Signatures and names of classes are most of a class file.
                if (text.chars().allMatch(letter -> letter >= ' ' && letter != ';' && letter != '/')) {
                    words.add(code(text));
                }
            }
        }
    }

    /** Empty for a lambda. */
    private static byte[] classFile(Class<?> type) {
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return in == null ? new byte[0] : in.readNBytes(MOST_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
