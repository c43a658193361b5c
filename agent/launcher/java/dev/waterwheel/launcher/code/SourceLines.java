package dev.waterwheel.launcher.code;

import dev.waterwheel.internals.Lambda;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassReader;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.AbstractInsnNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.ClassNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.LineNumberNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.MethodNode;
import org.slf4j.LoggerFactory;

/** Tells people where a function of a program is written. No decision reads it. */
public final class SourceLines {
    private final ClassLoader classes;
    private final Map<String, ClassNode> files = new HashMap<>();

    public SourceLines(ClassLoader classes) {
        this.classes = classes;
    }

    /** Returns a text such as Job.java:42. It is empty for null, for a function of Flink, and if the class does not tell. */
    public String locate(Object function) {
        if (function == null) {
            return "";
        }
        try {
            if (!function.getClass().isSynthetic()) {
                String type = function.getClass().getName().replace('.', '/');
                return locate(type, method -> !method.name.startsWith("<"));
            }
            Lambda lambda = readLambda(function);
            return lambda == null ? "" : locate(lambda.owner, method -> method.name.equals(lambda.method));
        } catch (IOException | RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(SourceLines.class).debug("The line of a function is not known", e);
            return "";
        }
    }

    private String locate(String type, Predicate<MethodNode> isWanted) throws IOException {
        if (!Bytecode.isOfProgram(type)) {
            return "";
        }
        ClassNode file = read(type);
        for (MethodNode method : file.methods) {
            for (AbstractInsnNode instruction : method.instructions) {
                if (instruction instanceof LineNumberNode && file.sourceFile != null && isWanted.test(method)) {
                    return file.sourceFile + ":" + ((LineNumberNode) instruction).line;
                }
            }
        }
        return "";
    }

    /** Only serialization tells the method of a lambda. Nothing that the lambda has captured is written. */
    private static Lambda readLambda(Object function) throws IOException {
        Lambda[] found = {null};
        try (ObjectOutputStream out = new ObjectOutputStream(OutputStream.nullOutputStream()) {
            {
                enableReplaceObject(true);
            }

            @Override
            protected Object replaceObject(Object written) {
                found[0] = Lambda.of(written);
                return null;
            }
        }) {
            out.writeObject(function);
        }
        return found[0];
    }

    private ClassNode read(String type) throws IOException {
        if (!files.containsKey(type)) {
            ClassNode file = new ClassNode();
            try (InputStream in = classes.getResourceAsStream(type + ".class")) {
                new ClassReader(in).accept(file, ClassReader.SKIP_FRAMES);
            }
            files.put(type, file);
        }
        return files.get(type);
    }
}
