package dev.waterwheel.internals;

/** Loads classes whose names are data, such as the driver that a table names. It reaches none of their private members. */
public final class Classes {
    private Classes() {}

    static boolean exists(String name, ClassLoader loader) {
        return loader.getResource(name.replace('.', '/').concat(".class")) != null;
    }

    public static Class<?> named(String name, ClassLoader loader) throws ClassNotFoundException {
        return loader.loadClass(name);
    }

    /** Loads a class and verifies its code, without initializing it. */
    public static void link(String name, ClassLoader loader) throws ClassNotFoundException {
        Class.forName(name, false, loader).getDeclaredConstructors();
    }

    public static void initialize(String name, ClassLoader loader) throws ClassNotFoundException {
        Class.forName(name, true, loader);
    }

    /** Calls the public constructor without parameters. */
    public static Object instantiate(String name, ClassLoader loader) throws ReflectiveOperationException {
        return loader.loadClass(name).getConstructor().newInstance();
    }

    /** Takes a name with dots or with slashes. */
    static String simpleName(String name) {
        return name.substring(name.replace('/', '.').lastIndexOf('.') + 1);
    }
}
