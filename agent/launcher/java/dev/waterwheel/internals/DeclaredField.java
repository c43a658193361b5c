package dev.waterwheel.internals;

import java.lang.reflect.Field;
import org.apache.flink.core.memory.MemoryUtils;

/** A field of Flink or a connector. Where it should be and is not, each access throws {@link Misfit}. */
public final class DeclaredField extends Member {
    DeclaredField(Owners owners, String name, Feature feature) {
        super(owners, name, feature);
    }

    /** Its value in an object that must have it. For a static field, the target is the class. */
    @SuppressWarnings("unchecked")
    public <T> T get(Object target) {
        return (T) Fields.value(target, resolve(target));
    }

    /**
     * Its value in an object of any kind; null if there is no object, or if objects of that kind have no such field. A class that is
     * not declared counts if it has a field of this name: programs bring shaded and changed copies of connectors.
     */
    @SuppressWarnings("unchecked")
    public <T> T ofAny(Object object) {
        if (object == null) {
            return null;
        }
        if (isExpectedIn(object)) {
            return get(object);
        }
        for (Field field : Fields.of(object.getClass())) {
            if (field.getName().equals(name)) {
                return (T) Fields.value(object, field);
            }
        }
        return null;
    }

    /** Also changes a final field. */
    public void set(Object target, Object value) {
        try {
            resolve(target).set(target, value);
        } catch (IllegalAccessException | IllegalArgumentException e) {
            throw missingIn(target);
        }
    }

    /** Changes a static final field, which reflection cannot. Code that was compiled before may keep the old value. */
    public void replaceConstant(Class<?> type, Object value) {
        Field field = resolve(type);
        Object old = get(type); // this initializes the class, which would otherwise set the field later
        if (old == null || !field.getType().isInstance(value)) {
            throw missingIn(type);
        }
        MemoryUtils.UNSAFE.putObjectVolatile(
                MemoryUtils.UNSAFE.staticFieldBase(field), MemoryUtils.UNSAFE.staticFieldOffset(field), value);
    }

    /** Throws unless the objects of a class have the field. */
    public void requireIn(Class<?> type) {
        resolve(type);
    }

    private Field resolve(Object target) {
        for (Class<?> type = classOf(target); type != null; type = type.getSuperclass()) {
            for (Field field : Fields.declared(type)) {
                if (field.getName().equals(name) && field.trySetAccessible()) {
                    return field;
                }
            }
        }
        throw missingIn(target);
    }

    @Override
    boolean matches(ClassFile.Entry entry) {
        return !entry.isMethod() && entry.name.equals(name);
    }
}
