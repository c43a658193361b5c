package dev.waterwheel.launcher.code;

import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassReader;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Handle;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Type;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.AnnotationNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.ClassNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.FieldNode;
import org.apache.flink.shaded.asm9.org.objectweb.asm.tree.MethodNode;

/**
 * Digests classes and methods of one program, whose names have slashes here. An edit elsewhere in a file moves lines, and gives
 * lambdas and anonymous classes other numbers. None of that changes a digest.
 */
final class Bytecode {
    /** The job is down while a start reads them. */
    private static final int MOST_REACHED = 100;

    private static final String INITIALIZER = "<clinit>";
    private static final Pattern NUMBER = Pattern.compile("\\$\\d+");
    private static final Pattern PLATFORM =
            Pattern.compile("\\[|(java|javax|jdk|sun|scala|org/slf4j|org/apache/(flink|logging))/");

    /** Calls whose result can differ although the code is the same. */
    private static final Pattern READS_SURROUNDINGS = Pattern.compile(
            "^java/(io/File|nio/file/|net/(http/|Socket|URL\\.)|sql/Driver|util/ServiceLoader|lang/Class\\.forName)"
                    + "|\\.get(env|Propert|Resource|GlobalJobParameters|DistributedCache)");

    /** The instance methods of a class, or one static method or lambda. */
    final class Unit {
        private final String owner;

        /** Null: all instance methods. */
        private final MethodNode method;

        private final Set<Handle> usedMembers = new LinkedHashSet<>();
        private final Set<String> usedClasses = new LinkedHashSet<>();
        private String digest;

        private Unit(String owner, MethodNode method) {
            this.owner = owner;
            this.method = method;
        }

        /** Of its own instructions, and those of the lambdas in it. */
        String digest() throws IOException {
            if (digest == null) {
                digest = ""; // what a method sees that calls itself
                String complete = null;
                try {
                    complete = method == null ? digestOf(read(owner)) : digestOf(method);
                } finally {
                    digest = complete;
                }
            }
            return digest;
        }

        private String digestOf(ClassNode type) throws IOException {
            usedClasses.add(type.superName);
            usedClasses.addAll(type.interfaces);
            Map<String, String> members = new TreeMap<>();
            for (FieldNode field : type.fields) {
                if (!Modifier.isStatic(field.access)) {
                    members.put(field.name, Digest.of(text(Type.getType(field.desc)), text(field.visibleAnnotations)));
                }
            }
            for (MethodNode own : type.methods) {
                if (!Modifier.isStatic(own.access) && !isNamedByCompiler(own.name)) {
                    members.put(own.name + unnumbered(own.desc), digestOf(own));
                }
            }
            return Digest.of(members, text(type.visibleAnnotations));
        }

        private String digestOf(MethodNode own) throws IOException {
            return Digest.of(text(Instructions.of(own)), text(own.visibleAnnotations));
        }

        private String text(Object part) throws IOException {
            if (part instanceof Handle) {
                Handle member = (Handle) part;
                usedMembers.add(member);
                return nameOf(member.getOwner(), member.getName(), member.getDesc());
            }
            if (part instanceof Type) {
                if (((Type) part).getSort() == Type.OBJECT) {
                    usedClasses.add(((Type) part).getInternalName());
                }
                return unnumbered(part.toString());
            }
            if (part instanceof AnnotationNode) {
                return ((AnnotationNode) part).desc + text(((AnnotationNode) part).values);
            }
            if (part instanceof List) {
                StringBuilder all = new StringBuilder();
                for (Object element : (List<?>) part) {
                    String text = text(element);
                    all.append(text.length()).append(':').append(text);
                }
                return all.toString();
            }
            return part instanceof String[] ? String.join(".", (String[]) part) : String.valueOf(part);
        }
    }

    private final ClassLoader classes;
    private final Map<String, ClassNode> files = new HashMap<>();

    /** By the name of a class, or by a method. */
    private final Map<Object, Unit> units = new HashMap<>();

    Bytecode(ClassLoader classes) {
        this.classes = classes;
    }

    static boolean isOfProgram(String type) {
        return !PLATFORM.matcher(type).lookingAt();
    }

    static String unnumbered(String name) {
        return NUMBER.matcher(name).replaceAll("");
    }

    Unit ofClass(String type) {
        return units.computeIfAbsent(type, any -> new Unit(type, null));
    }

    /** The code of the program that a use of a member can run. For a field, that is the initializer of its class. */
    List<Unit> ofMember(String owner, String name, String descriptor) throws IOException {
        if (!isOfProgram(owner)) {
            return List.of();
        }
        ClassNode type = read(owner);
        boolean isField = !descriptor.startsWith("(");
        List<Unit> found = new ArrayList<>();
        for (MethodNode method : type.methods) {
            if (isField && method.name.equals(INITIALIZER)) {
                found.add(ofMethod(owner, method));
            } else if (method.name.equals(name) && method.desc.equals(descriptor)) {
                boolean standsAlone = Modifier.isStatic(method.access) || isNamedByCompiler(name);
                return List.of(standsAlone ? ofMethod(owner, method) : ofClass(owner));
            }
        }
        found.addAll(ofMember(type.superName, name, descriptor));
        for (String parent : type.interfaces) {
            found.addAll(ofMember(parent, name, descriptor));
        }
        return found;
    }

    /** A lambda has no lasting name, so its instructions stand for it. */
    String nameOf(String owner, String name, String descriptor) throws IOException {
        boolean isLambda = descriptor.startsWith("(") && isNamedByCompiler(name);
        List<Unit> body = isLambda ? ofMember(owner, name, descriptor) : List.of();
        return body.isEmpty()
                ? unnumbered(owner + "." + name + descriptor)
                : body.get(0).digest();
    }

    /** Of some code and all that it can call in the program. Empty: that is too much, or it reads its surroundings. */
    String digestOfReached(Collection<Unit> first) throws IOException {
        List<Unit> reached = new ArrayList<>(first);
        List<String> digests = new ArrayList<>();
        while (digests.size() < reached.size()) {
            Unit unit = reached.get(digests.size());
            digests.add(unit.digest());
            Set<Unit> next = new LinkedHashSet<>();
            unit.usedClasses.stream().filter(Bytecode::isOfProgram).forEach(type -> next.add(ofClass(type)));
            for (Handle member : unit.usedMembers) {
                if (readsSurroundings(member) || reached.size() + next.size() > MOST_REACHED) {
                    return "";
                }
                next.addAll(ofMember(member.getOwner(), member.getName(), member.getDesc()));
            }
            next.removeAll(reached);
            reached.addAll(next);
        }
        return Digest.of(digests);
    }

    private static boolean readsSurroundings(Handle member) {
        return !isOfProgram(member.getOwner())
                && READS_SURROUNDINGS
                        .matcher(member.getOwner() + "." + member.getName())
                        .find();
    }

    private static boolean isNamedByCompiler(String method) {
        return method.contains("$");
    }

    private Unit ofMethod(String owner, MethodNode method) {
        return units.computeIfAbsent(method, any -> new Unit(owner, method));
    }

    private ClassNode read(String type) throws IOException {
        if (!files.containsKey(type)) {
            try (InputStream in = classes.getResourceAsStream(type + ".class")) {
                if (in == null) {
                    throw new IOException("the program has no file for the class " + type);
                }
                ClassNode file = new ClassNode();
                new ClassReader(in).accept(file, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
                files.put(type, file);
            }
        }
        return files.get(type);
    }
}
