package dev.waterwheel.launcher.code;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.internals.Lambda;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.flink.api.common.ExecutionConfig;
import org.apache.flink.api.common.functions.Function;
import org.apache.flink.api.common.state.StateDescriptor;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.java.functions.KeySelector;
import org.apache.flink.streaming.api.operators.ChainingStrategy;
import org.slf4j.LoggerFactory;

/** Recognizes the functions of a program in another build of it, by their instructions and the values that they hold. */
public final class Fingerprints {
    /** These differ with the run's options, and do not say what a function computes. */
    private static final List<Class<?>> OF_THE_RUN =
            List.of(ChainingStrategy.class, ExecutionConfig.class, TypeSerializer.class);

    private static final List<Class<?>> OF_A_KEY = List.of(
            KeySelector.class,
            Object[].class,
            int[].class,
            String.class,
            Number.class,
            Boolean.class,
            Character.class,
            Enum.class);

    /** Two digests. An empty one is not known. */
    public static final class Fingerprint {
        /** Of the values, and of the functions' own instructions. */
        public String own = "";

        /** Also of all that they can call in the program. */
        public String whole = "";
    }

    private final Bytecode code;

    public Fingerprints(ClassLoader classes) {
        code = new Bytecode(classes);
    }

    /** Of all that Flink would send to a task with an object. */
    public Fingerprint of(Object functions) {
        return take(functions, part -> !isAny(OF_THE_RUN, part));
    }

    /** Of key selectors and their plain values. One that holds all settings of its program does not change with each of them. */
    public String ofKey(Object[] selectors) {
        return take(selectors, part -> isAny(OF_A_KEY, part)).own;
    }

    private static boolean isAny(List<Class<?>> types, Object part) {
        return types.stream().anyMatch(type -> type.isInstance(part));
    }

    private Fingerprint take(Object root, Predicate<Object> counts) {
        Fingerprint print = new Fingerprint();
        try {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            Writer out = new Writer(new DigestOutputStream(OutputStream.nullOutputStream(), sha), counts);
            out.writeObject(root);
            out.close();
            print.own = Digest.of(Arrays.toString(sha.digest()));
            String reached = code.digestOfReached(out.units);
            print.whole = reached.isEmpty() ? "" : Digest.of(print.own, reached);
        } catch (IOException | NoSuchAlgorithmException | RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(Fingerprints.class)
                    .info("The code of an operator is not compared: {}", e.toString());
        }
        return print;
    }

    private final class Writer extends ObjectOutputStream {
        final Set<Bytecode.Unit> units = new LinkedHashSet<>();
        private final Predicate<Object> counts;

        Writer(OutputStream out, Predicate<Object> counts) throws IOException {
            super(out);
            this.counts = counts;
            enableReplaceObject(true);
        }

        @Override
        protected void writeClassDescriptor(ObjectStreamClass described) throws IOException {
            String type = described.getName().replace('.', '/');
            writeUTF(Bytecode.unnumbered(type));
            if (!described.forClass().isPrimitive() && Bytecode.isOfProgram(type)) {
                units.add(code.ofClass(type));
                writeUTF(code.ofClass(type).digest());
            }
        }

        @Override
        protected Object replaceObject(Object part) throws IOException {
            Lambda lambda = Lambda.of(part);
            if (lambda != null) {
                units.addAll(code.ofMember(lambda.owner, lambda.method, lambda.descriptor));
                return new Object[] {code.nameOf(lambda.owner, lambda.method, lambda.descriptor), lambda.captured};
            }
            if (!counts.test(part)) {
                return null;
            }
            if (part instanceof StateDescriptor) { // it would write its serializer past this stream
                return new Object[] {
                    ((StateDescriptor<?, ?>) part).getName(), Fields.find(part, Function.class::isInstance)
                };
            }
            // A stream writes an object once, so equal texts must be one object in both programs.
            return part instanceof String ? ((String) part).intern() : part;
        }
    }
}
