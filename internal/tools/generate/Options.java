import java.io.File;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Prints each option of a distribution: its key, its default and its type, with tabs between them. For an old key it prints "= " and
 * the key that replaced it. The arguments are the directory lib, the version, and a directory to work in.
 */
public final class Options {
    private static final String OPTION = "org.apache.flink.configuration.ConfigOption";

    /** The types whose values can be written in several ways. */
    private static final Map<String, String> TYPES = Map.of("Duration", "duration", "MemorySize", "size", "Boolean", "word",
            "Float", "number", "Double", "number");

    public static void main(String[] args) throws Exception {
        Function<String, File> lib = name -> new File(args[0], "flink-" + name + "-" + args[1] + ".jar");
        File planner = new File(args[2], "flink-table-planner.jar");
        try (JarFile outer = new JarFile(lib.apply("table-planner-loader"))) {
            Files.copy(outer.getInputStream(outer.getEntry(planner.getName())), planner.toPath());
        }
        List<File> jars = List.of(lib.apply("dist"), lib.apply("table-api-java-uber"), lib.apply("table-runtime"), planner);
        URL[] path = new URL[jars.size()];
        for (int i = 0; i < path.length; i++) {
            path[i] = jars.get(i).toURI().toURL();
        }
        ClassLoader loader = new URLClassLoader(path, Options.class.getClassLoader());
        Map<String, String> found = new TreeMap<>();
        for (File jar : jars.subList(1, jars.size())) {
            scan(loader, jar, found);
        }
        found.keySet().removeIf(key -> !key.startsWith("table.")); // the others are options of connectors and hints
        scan(loader, jars.get(0), found);
        found.forEach((key, value) -> System.out.println(key + "\t" + value));
        System.exit(0);
    }

    private static void scan(ClassLoader loader, File jar, Map<String, String> found) throws Exception {
        try (JarFile file = new JarFile(jar)) {
            for (JarEntry entry : Collections.list(file.entries())) {
                String name = entry.getName();
                if (name.startsWith("org/apache/flink/") && name.endsWith(".class") && declares(file, entry)) {
                    read(loader, name.substring(0, name.length() - ".class".length()).replace('/', '.'), found);
                }
            }
        }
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
            boolean ofScalaObject = name.endsWith("$");
            if (!Modifier.isStatic(field.getModifiers()) && !ofScalaObject || !field.getType().getName().equals(OPTION)) {
                continue;
            }
            field.setAccessible(true);
            Object option = field.get(ofScalaObject ? field.getDeclaringClass().getField("MODULE$").get(null) : null);
            if (option == null) {
                continue;
            }
            String key = (String) call(option, "key");
            // One key may be declared twice; the order of classes must not decide.
            found.merge(key, text(call(option, "defaultValue")) + type(option), (a, b) -> a.startsWith("= ") || a.compareTo(b) < 0 && !b.startsWith("= ") ? b : a);
            for (Object fallback : (Iterable<?>) call(option, "fallbackKeys")) {
                found.putIfAbsent((String) call(fallback, "getKey"), "= " + key);
            }
        }
    }

    private static Object call(Object on, String method) throws Exception {
        var m = on.getClass().getDeclaredMethod(method);
        m.setAccessible(true);
        return m.invoke(on);
    }

    private static String type(Object option) throws Exception {
        Class<?> type = (Class<?>) call(option, "getClazz");
        String name = type.isEnum() ? "word" : TYPES.get(type.getSimpleName());
        return name == null || (Boolean) call(option, "isList") ? "" : "\t" + name;
    }

    /** The default in one line. One that depends on the machine is left out. */
    private static String text(Object value) {
        String text = value == null ? "" : String.valueOf(value).replaceAll("\\s+", " ").strip();
        return text.contains(System.getProperty("java.io.tmpdir")) ? "" : text;
    }
}
