package dev.waterwheel.sql;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.stream.IntStream;
import org.apache.flink.util.ExceptionUtils;

/** Reaches Flink's planner, whose classes are in a class loader of their own. */
public final class Reflect {
    private Reflect() {}

    /** The value of a field; null if the object has no such field. */
    @SuppressWarnings("unchecked")
    public static <T> T field(Object of, String name) {
        for (Class<?> type = of == null ? null : of.getClass(); type != null; type = type.getSuperclass()) {
            try {
                Field field = type.getDeclaredField(name);
                field.setAccessible(true);
                return (T) field.get(of);
            } catch (NoSuchFieldException e) {
                // perhaps in the superclass
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
        return null;
    }

    /** Changes a field that the object's own class declares, also a final one. */
    static void set(Object of, String name, Object value) {
        try {
            Field field = of.getClass().getDeclaredField(name);
            field.setAccessible(true);
            field.set(of, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "This version of Flink has another " + of.getClass().getName(), e);
        }
    }

    /** Calls a method of an object, or a static one of a class. A checked exception becomes the cause of an unchecked one. */
    @SuppressWarnings("unchecked")
    public static <T> T call(Object of, String name, Object... args) {
        Method method = method(of instanceof Class ? (Class<?>) of : of.getClass(), name, args);
        try {
            method.setAccessible(true);
            return (T) method.invoke(of, args);
        } catch (ReflectiveOperationException e) {
            ExceptionUtils.rethrow(e.getCause() == null ? e : e.getCause());
            return null;
        }
    }

    private static Method method(Class<?> owner, String name, Object[] args) {
        for (Class<?> type = owner; type != null; type = type.getSuperclass()) {
            for (Method method : type == Object.class ? owner.getMethods() : type.getDeclaredMethods()) {
                Class<?>[] takes = method.getParameterTypes();
                if (method.getName().equals(name)
                        && takes.length == args.length
                        && IntStream.range(0, args.length)
                                .allMatch(i -> takes[i].isPrimitive() || takes[i].isInstance(args[i]))) {
                    return method;
                }
            }
        }
        throw new IllegalStateException("This version of Flink has no method " + name + " in " + owner.getName());
    }
}
