package dev.waterwheel.launcher;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Looks into objects of Flink and its connectors, which have no getters for what decides about their state. */
public final class Fields {
    private static final int MOST_OBJECTS = 20_000;

    private static final ClassValue<List<Field>> SERIALIZED = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return serialized(type);
        }
    };

    private Fields() {}

    public static void set(Object owner, String name, Object value) {
        Field field = of(owner.getClass()).stream()
                .filter(any -> any.getName().equals(name))
                .findFirst()
                .orElseThrow();
        try {
            field.setAccessible(true);
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** An object and all that can be reached from it. */
    static List<Object> all(Object root) {
        List<Object> all = new ArrayList<>();
        find(root, part -> !all.add(part));
        return all;
    }

    /** The value of a field; null if the object is null or has no such field. */
    public static Object get(Object owner, String name) {
        if (owner == null) {
            return null;
        }
        for (Field field : of(owner.getClass())) {
            if (field.getName().equals(name)) {
                return value(owner, field);
            }
        }
        return null;
    }

    /** The wanted objects that can be reached from one, nearest first. The search does not look into a wanted one. */
    public static List<Object> find(Object root, Predicate<Object> wanted) {
        List<Object> found = new ArrayList<>();
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> open = new ArrayDeque<>(root == null ? List.of() : List.of(root));
        while (!open.isEmpty() && seen.size() < MOST_OBJECTS) {
            Object next = open.remove();
            if (wanted.test(next)) {
                found.add(next);
                continue;
            }
            for (Object part : parts(next)) {
                if (part != null && seen.size() < MOST_OBJECTS && seen.add(part)) {
                    open.add(part);
                }
            }
        }
        return found;
    }

    /** The fields that are serialized with an object of a class, in a fixed order. */
    static List<Field> of(Class<?> type) {
        return SERIALIZED.get(type);
    }

    private static List<Field> serialized(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
            Arrays.stream(declared(owner))
                    .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                    .sorted(Comparator.comparing(Field::getName))
                    .forEach(fields::add);
        }
        return fields;
    }

    /** None if the type of a field is of a library that is not there. */
    private static Field[] declared(Class<?> type) {
        try {
            return type.getDeclaredFields();
        } catch (NoClassDefFoundError e) {
            return new Field[0];
        }
    }

    private static Collection<?> parts(Object whole) {
        if (whole instanceof Object[]) {
            return Arrays.asList((Object[]) whole);
        }
        if (whole.getClass().getName().startsWith("java.")) {
            if (whole instanceof Map) {
                return ((Map<?, ?>) whole).values();
            }
            return whole instanceof Collection ? (Collection<?>) whole : List.of();
        }
        List<Object> parts = new ArrayList<>();
        if (!(whole instanceof ClassLoader)) {
            for (Field field : of(whole.getClass())) {
                if (!field.getType().isPrimitive()) {
                    parts.add(value(whole, field));
                }
            }
        }
        return parts;
    }

    private static Object value(Object owner, Field field) {
        try {
            return field.trySetAccessible() ? field.get(owner) : null;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
