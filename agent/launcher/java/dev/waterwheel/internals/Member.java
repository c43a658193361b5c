package dev.waterwheel.internals;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

/** A field or method that no compiler checks for us: it is private, differs between versions, or is in another class loader. */
public abstract class Member {
    final Owners owners;
    public final String name;
    final Feature feature;

    Member(Owners owners, String name, Feature feature) {
        this.owners = owners;
        this.name = name;
        this.feature = feature;
    }

    /** The members that some of the classes named …Members declare. */
    static List<Member> declaredIn(Class<?>... lists) {
        List<Member> all = new ArrayList<>();
        for (Class<?> list : lists) {
            for (Field constant : list.getDeclaredFields()) {
                if (Member.class.isAssignableFrom(constant.getType())) {
                    all.add((Member) Fields.value(null, constant));
                }
            }
        }
        return all;
    }

    /** Whether this is the field or method that a class file declares. */
    abstract boolean matches(ClassFile.Entry entry);

    /** Whether this version of Flink should have the member. */
    public final boolean isExpected() {
        return !owners.names.isEmpty();
    }

    /** Whether an object is of a class that should have the member. */
    public final boolean isExpectedIn(Object object) {
        for (Class<?> type = object == null ? null : object.getClass(); type != null; type = type.getSuperclass()) {
            if (owners.names.contains(type.getName())) {
                return true;
            }
        }
        return false;
    }

    public final boolean hasOwnerIn(ClassLoader classes) {
        return owners.names.stream().anyMatch(owner -> Classes.exists(owner, classes));
    }

    /** The first of its classes that a loader has: the target of a constructor or of a static member. */
    public final Class<?> ownerIn(ClassLoader classes) {
        return ownerIn(classes, "", owners.names);
    }

    /** The last of its classes, in a library that was shaded by putting a prefix before its packages. */
    public final Class<?> ownerIn(ClassLoader classes, String prefix) {
        return ownerIn(classes, prefix, List.of(owners.names.get(owners.names.size() - 1)));
    }

    private static Class<?> ownerIn(ClassLoader classes, String prefix, List<String> names) {
        for (String owner : names) {
            try {
                return classes.loadClass(prefix.concat(owner));
            } catch (ClassNotFoundException e) {
                // perhaps it has the next one
            }
        }
        throw new Misfit(String.join(" or ", names));
    }

    /** The target is an object, or the class of a static member. */
    static Class<?> classOf(Object target) {
        return target instanceof Class ? (Class<?>) target : target.getClass();
    }

    final String nameIn(String owner) {
        return Classes.simpleName(owner) + "." + name;
    }

    final Misfit missingIn(Object target) {
        return new Misfit(nameIn(classOf(target).getName()));
    }
}
