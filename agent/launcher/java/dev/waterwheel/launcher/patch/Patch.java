package dev.waterwheel.launcher.patch;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassReader;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassWriter;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Opcodes;
import org.apache.flink.shaded.asm9.org.objectweb.asm.commons.ClassRemapper;
import org.apache.flink.shaded.asm9.org.objectweb.asm.commons.Remapper;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.ClassNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.MethodNode;

/**
 * One correction. It lets methods of a library call hooks, which are static methods of ours. The job gets its own copy of each class
 * with hooks, so their static fields belong to one job. Such a class may use only Java, Flink's API and others of its kind.
 */
public final class Patch {
    private static final String OURS = "dev/waterwheel/launcher/";

    /** With this name, a launcher in Flink's own class path cannot take the place of the copies. */
    private static final String COPIES = "dev/waterwheel/patched/";

    private final Function<String, byte[]> files;
    private final Map<String, ClassNode> classes = new HashMap<>();
    private final Set<String> changed = new HashSet<>();

    Patch(Function<String, byte[]> files) {
        this.files = files;
    }

    /** The instance methods that a class has with a name. */
    public Methods in(String type, String name) {
        List<MethodNode> methods = read(type).methods.stream()
                .filter(method -> method.name.equals(name))
                .filter(method -> (method.access & (Opcodes.ACC_BRIDGE | Opcodes.ACC_STATIC)) == 0)
                .collect(Collectors.toList());
        changed.add(type);
        return new Methods(this, type, name, methods);
    }

    static String nameCopy(String ours) {
        return COPIES + ours.substring(OURS.length());
    }

    ClassNode read(String type) {
        return classes.computeIfAbsent(type, name -> {
            ClassNode node = new ClassNode();
            new ClassReader(name.startsWith(OURS) ? readOurs(name) : files.apply(name)).accept(node, 0);
            return node;
        });
    }

    private static byte[] readOurs(String type) {
        try (InputStream in = Patch.class.getResourceAsStream("/" + type + ".class")) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the files of the changed classes, and of each class of ours that they need. */
    Map<String, byte[]> write() {
        Set<String> needed = new HashSet<>(changed);
        Deque<String> open = new ArrayDeque<>(changed);
        Remapper names = new Remapper() {
            @Override
            public String map(String type) {
                if (!type.startsWith(OURS)) {
                    return type;
                }
                if (needed.add(type)) {
                    open.add(type);
                }
                return nameCopy(type);
            }
        };
        Map<String, byte[]> written = new HashMap<>();
        while (!open.isEmpty()) {
            String type = open.remove();
            ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            read(type).accept(new ClassRemapper(writer, names));
            written.put(names.map(type) + ".class", writer.toByteArray());
        }
        return written;
    }
}
