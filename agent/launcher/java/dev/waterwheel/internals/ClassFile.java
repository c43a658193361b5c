package dev.waterwheel.internals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * What a class declares and what it refers to, as chapter 4 of the JVM's specification lays it out. Reading it needs nothing of
 * Flink, loads no class, and takes no metaspace. Names of classes have slashes.
 */
final class ClassFile {
    private static final int TEXT = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int INTERFACE_METHOD = 11;

    /** The bytes that follow each tag of the constant pool; 0: there is no such tag. */
    private static final int[] SIZES = {0, 2, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};

    private static final String PRIMITIVE_CODES = "ZBCSIJFD";
    private static final String[] PRIMITIVES = {"boolean", "byte", "char", "short", "int", "long", "float", "double"};

    final String name;
    final int modifiers;

    /** The superclass, and then the interfaces. */
    final List<String> parents = new ArrayList<>();

    final List<Entry> declared = new ArrayList<>();

    private final ByteBuffer bytes;

    /** Where the content of each constant begins. Its tag is the byte before. */
    private final int[] constants;

    /** A field, method or constructor. */
    static final class Entry {
        final String owner;
        final String name;
        final String descriptor;
        final int modifiers;

        Entry(String owner, String name, String descriptor, int modifiers) {
            this.owner = owner;
            this.name = name;
            this.descriptor = descriptor;
            this.modifiers = modifiers;
        }

        boolean isMethod() {
            return descriptor.charAt(0) == '(';
        }

        boolean isConstructor() {
            return name.equals("<init>");
        }

        boolean hasSignatureOf(Entry other) {
            return name.equals(other.name) && descriptor.equals(other.descriptor);
        }

        /** As Class.getTypeName writes them. */
        List<String> parameters() {
            List<String> types = new ArrayList<>();
            for (int at = 1; descriptor.charAt(at) != ')'; at++) {
                int dimensions = 0;
                for (; descriptor.charAt(at) == '['; at++) {
                    dimensions++;
                }
                int primitive = PRIMITIVE_CODES.indexOf(descriptor.charAt(at));
                int end = primitive >= 0 ? at : descriptor.indexOf(';', at);
                String type = primitive >= 0 ? PRIMITIVES[primitive] : descriptor.substring(at + 1, end);
                types.add(type.replace('/', '.').concat("[]".repeat(dimensions)));
                at = end;
            }
            return types;
        }

        @Override
        public String toString() {
            return Classes.simpleName(owner) + "." + (isConstructor() ? "new" : name);
        }
    }

    ClassFile(byte[] content) throws IOException {
        bytes = ByteBuffer.wrap(content);
        skip(8); // the magic number and the version
        constants = new int[next()];
        readConstants();
        modifiers = next();
        name = className(next());
        int superclass = next();
        if (superclass != 0) {
            parents.add(className(superclass));
        }
        for (int interfaces = next(); interfaces > 0; interfaces--) {
            parents.add(className(next()));
        }
        readEntries(); // fields
        readEntries(); // methods
    }

    /** Without arrays. */
    List<String> usedClasses() {
        List<String> used = new ArrayList<>();
        for (int i = 1; i < constants.length; i++) {
            if (tag(i) == CLASS && !className(i).startsWith("[")) {
                used.add(className(i));
            }
        }
        return used;
    }

    List<Entry> usedMembers() {
        List<Entry> used = new ArrayList<>();
        for (int i = 1; i < constants.length; i++) {
            if (tag(i) >= FIELD && tag(i) <= INTERFACE_METHOD) {
                int signature = part(i, 1);
                used.add(new Entry(className(part(i, 0)), text(part(signature, 0)), text(part(signature, 1)), 0));
            }
        }
        return used;
    }

    private void readConstants() throws IOException {
        for (int i = 1; i < constants.length; i++) {
            int tag = Byte.toUnsignedInt(bytes.get());
            if (tag >= SIZES.length || SIZES[tag] == 0) {
                throw new IOException("A class file has a constant of the unknown kind " + tag);
            }
            constants[i] = bytes.position();
            skip(tag == TEXT ? next() : SIZES[tag]);
            if (tag == LONG || tag == DOUBLE) {
                i++; // these take two places
            }
        }
    }

    private void readEntries() {
        for (int entries = next(); entries > 0; entries--) {
            int access = next();
            declared.add(new Entry(name, text(next()), text(next()), access));
            for (int attributes = next(); attributes > 0; attributes--) {
                skip(2); // its name
                skip(bytes.getInt());
            }
        }
    }

    private int tag(int constant) {
        return constants[constant] == 0 ? 0 : bytes.get(constants[constant] - 1);
    }

    /** One of the numbers of 16 bits that a constant consists of. */
    private int part(int constant, int index) {
        return bytes.getChar(constants[constant] + 2 * index);
    }

    private String text(int constant) {
        return new String(bytes.array(), constants[constant] + 2, part(constant, 0), StandardCharsets.UTF_8);
    }

    private String className(int constant) {
        return text(part(constant, 0));
    }

    private int next() {
        return bytes.getChar();
    }

    private void skip(int count) {
        bytes.position(bytes.position() + count);
    }
}
