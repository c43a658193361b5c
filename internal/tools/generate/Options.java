import java.io.File;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.Enumeration;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/** Prints each option that the classes of a jar declare: its key, a tab, and its default, or "= " and the key that replaced it. */
public final class Options {
    private static final String OPTION = "org.apache.flink.configuration.ConfigOption";

    public static void main(String[] args) throws Exception {
        File jar = new File(args[0]);
        Map<String, String> found = new TreeMap<>();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toURI().toURL()}, Options.class.getClassLoader());
                JarFile file = new JarFile(jar)) {
            for (Enumeration<JarEntry> all = file.entries(); all.hasMoreElements(); ) {
                JarEntry entry = all.nextElement();
                String name = entry.getName();
                if (name.startsWith("org/apache/flink/") && name.endsWith(".class") && declares(file, entry)) {
                    read(loader, name.substring(0, name.length() - ".class".length()).replace('/', '.'), found);
                }
            }
        }
        found.forEach((key, value) -> System.out.println(key + "\t" + value));
        System.exit(0);
    }

    private static boolean declares(JarFile file, JarEntry entry) throws Exception {
        try (InputStream in = file.getInputStream(entry)) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).contains("L" + OPTION.replace('.', '/') + ";");
        }
    }

    private static void read(ClassLoader loader, String name, Map<String, String> found) throws Exception {
        if (name.endsWith(".StreamConfig")) {
            return; // keys between two processes, not settings
        }
        Field[] fields;
        try {
            fields = Class.forName(name, false, loader).getDeclaredFields();
        } catch (NoClassDefFoundError e) {
            return; // it needs Hadoop, and declares no option
        }
        for (Field field : fields) {
            if (!Modifier.isStatic(field.getModifiers()) || !field.getType().getName().equals(OPTION)) {
                continue;
            }
            field.setAccessible(true);
            Object option = field.get(null);
            if (option == null) {
                continue;
            }
            String key = (String) call(option, "key");
            // One key may be declared twice; the order of classes must not decide.
            found.merge(key, text(call(option, "defaultValue")), (a, b) -> a.startsWith("= ") || a.compareTo(b) < 0 && !b.startsWith("= ") ? b : a);
            for (Object fallback : (Iterable<?>) call(option, "fallbackKeys")) {
                found.putIfAbsent((String) call(fallback, "getKey"), "= " + key);
            }
        }
    }

    private static Object call(Object on, String method) throws Exception {
        var m = on.getClass().getMethod(method);
        m.setAccessible(true);
        return m.invoke(on);
    }

    /** The default in one line. One that depends on the machine is left out. */
    private static String text(Object value) {
        String text = value == null ? "" : String.valueOf(value).replaceAll("\\s+", " ").strip();
        return text.contains(System.getProperty("java.io.tmpdir")) ? "" : text;
    }
}
