package dev.waterwheel.internals;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Resolves links from class files alone. The JVM does that only when a line first runs, which can be after a job was stopped. */
final class Linker {
    private static final String OURS = "dev/waterwheel/";

    private final List<ClassLoader> loaders;
    private final Archives jars;

    /** Null: no loader has the class. */
    private final Map<String, ClassFile> files = new HashMap<>();

    /** A class is taken from the first loader that has it, or else from the jars. */
    Linker(List<ClassLoader> loaders, Archives jars) {
        this.jars = jars;
        this.loaders = loaders;
    }

    boolean has(String className) {
        return file(className.replace('.', '/')) != null;
    }

    /** Names the member once for each class that lacks it. */
    List<String> brokenLinksTo(Member member) {
        List<String> broken = new ArrayList<>();
        for (String owner : member.owners.names) {
            boolean isLeftOut = member.owners.origin == Owners.Origin.LIBRARY && !has(owner);
            if (!isLeftOut && find(owner.replace('.', '/'), member::matches) == null) {
                broken.add(member.nameIn(owner));
            }
        }
        return broken;
    }

    /** What one of our classes uses and cannot reach, and what it should implement and does not. */
    List<String> brokenLinksOf(String className) {
        ClassFile own = file(className);
        List<String> broken = new ArrayList<>();
        for (String used : own.usedClasses()) {
            if (isForeign(used) && file(used) == null) {
                broken.add(Classes.simpleName(used));
            }
        }
        for (ClassFile.Entry used : own.usedMembers()) {
            if (!isOfJava(used.owner) && file(used.owner) != null && !canReach(own, used)) {
                broken.add(used.toString());
            }
        }
        if (!Modifier.isAbstract(own.modifiers)) {
            broken.addAll(unimplemented(own));
        }
        return broken;
    }

    private boolean canReach(ClassFile user, ClassFile.Entry used) {
        ClassFile.Entry found = find(used.owner, used::hasSignatureOf);
        if (found == null) {
            return false;
        }
        if (Modifier.isPublic(found.modifiers) || !isForeign(found.owner)) {
            return true;
        }
        return Modifier.isProtected(found.modifiers) && withAncestors(user).contains(file(found.owner));
    }

    private List<String> unimplemented(ClassFile own) {
        List<String> missing = new ArrayList<>();
        for (ClassFile ancestor : withAncestors(own)) {
            for (ClassFile.Entry method : ancestor.declared) {
                boolean isDemanded = Modifier.isAbstract(method.modifiers) && isForeign(ancestor.name);
                if (isDemanded && !isImplemented(method, own)) {
                    missing.add(method.toString());
                }
            }
        }
        return missing;
    }

    private boolean isImplemented(ClassFile.Entry method, ClassFile in) {
        return find(in.name, entry -> entry.hasSignatureOf(method) && !Modifier.isAbstract(entry.modifiers)) != null;
    }

    /** Null: the class neither declares nor inherits it. */
    private ClassFile.Entry find(String className, Predicate<ClassFile.Entry> isWanted) {
        ClassFile file = file(className);
        if (file == null) {
            return null;
        }
        for (ClassFile.Entry entry : file.declared) {
            if (isWanted.test(entry)) {
                return entry;
            }
        }
        for (String parent : file.parents) {
            ClassFile.Entry inherited = find(parent, isWanted);
            if (inherited != null && !inherited.isConstructor()) {
                return inherited;
            }
        }
        return null;
    }

    private Set<ClassFile> withAncestors(ClassFile file) {
        Set<ClassFile> all = new LinkedHashSet<>();
        if (file != null) {
            all.add(file);
            for (String parent : file.parents) {
                all.addAll(withAncestors(file(parent)));
            }
        }
        return all;
    }

    private ClassFile file(String name) {
        if (!files.containsKey(name)) {
            files.put(name, read(name));
        }
        return files.get(name);
    }

    private ClassFile read(String name) {
        try (InputStream in = open(name.concat(".class"))) {
            return in == null ? null : new ClassFile(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("The class " + name + " cannot be read", e);
        }
    }

    private InputStream open(String file) throws IOException {
        for (ClassLoader loader : loaders) {
            InputStream in = loader.getResourceAsStream(file);
            if (in != null) {
                return in;
            }
        }
        return jars.open(file);
    }

    /** The compiler has checked these against the oldest Java that we support. */
    private static boolean isOfJava(String name) {
        return name.startsWith("java") || name.startsWith("sun/") || name.startsWith("[");
    }

    private static boolean isForeign(String name) {
        return !isOfJava(name) && !name.startsWith(OURS);
    }
}
