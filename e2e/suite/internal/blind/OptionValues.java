package dev.waterwheel.e2e;

import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.configuration.description.HtmlFormatter;

/** Prints a line for each option that the jars in the arguments declare: key, type, default and values to try, with tabs between them. */
public final class OptionValues {
  private static final Pattern QUOTED_WORD = Pattern.compile("'([a-z]+)'");

  public static void main(String[] jars) throws Exception {
    Method typeOf = ConfigOption.class.getDeclaredMethod("getClazz");
    typeOf.setAccessible(true);
    Map<String, String> lines = new TreeMap<>();
    for (String jar : jars) {
      for (String name : classesWithOptions(new File(jar))) {
        for (ConfigOption<?> option : optionsOf(name)) {
          Class<?> type = (Class<?>) typeOf.invoke(option);
          List<String> columns = new ArrayList<>(List.of(option.key(), type.getSimpleName(), text(option.defaultValue())));
          values(option, type).stream().map(OptionValues::text).distinct().forEach(columns::add);
          lines.putIfAbsent(option.key(), String.join("\t", columns));
        }
      }
    }
    lines.values().forEach(line -> System.out.println("option\t" + line));
    System.exit(0); // a class may have started a thread
  }

  private static Set<String> classesWithOptions(File jar) throws Exception {
    Set<String> names = new TreeSet<>();
    try (JarFile file = new JarFile(jar)) {
      for (JarEntry entry : Collections.list(file.entries())) {
        if (!entry.getName().matches("org/apache/flink/(?!shaded/).*\\.class")) continue;
        String code = new String(file.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1);
        if (code.contains("configuration/ConfigOptions")) names.add(entry.getName().replace(".class", "").replace('/', '.'));
      }
    }
    return names;
  }

  private static List<ConfigOption<?>> optionsOf(String name) throws Exception {
    List<ConfigOption<?>> options = new ArrayList<>();
    try {
      for (Field field : Class.forName(name, false, OptionValues.class.getClassLoader()).getFields()) {
        boolean isPublic = Modifier.isStatic(field.getModifiers()) && field.canAccess(null);
        if (isPublic && field.getType() == ConfigOption.class) options.add((ConfigOption<?>) field.get(null));
      }
    } catch (NoClassDefFoundError e) {
      // The class needs Hadoop, so this Flink cannot use its options either.
    }
    return options;
  }

  private static List<?> values(ConfigOption<?> option, Class<?> type) {
    Object usual = option.defaultValue();
    if (type == Boolean.class) return List.of(false, true);
    if (type.isEnum()) return Arrays.asList(type.getEnumConstants());
    if (type == Duration.class) return around(usual instanceof Duration ? ((Duration) usual).toMillis() : 0, 1000, "ms");
    if (type == MemorySize.class) return around(usual instanceof MemorySize ? ((MemorySize) usual).getBytes() : 0, 16 << 20, "b");
    double number = usual instanceof Number ? ((Number) usual).doubleValue() : 0;
    if (type == Integer.class || type == Long.class) return around((long) number, 8, "");
    if (type == Float.class || type == Double.class) return number > 0 ? List.of((float) (number / 2), (float) (number * 1.5)) : List.of(0.5);
    if (type != String.class) return List.of();
    // Only its description lists the values of a text, such as the names of the state backends.
    return QUOTED_WORD.matcher(new HtmlFormatter().format(option.description())).results().map(m -> m.group(1)).collect(Collectors.toList());
  }

  /** A quarter of the default, and four times as much. A default that means "none" or "no limit" gives no scale. */
  private static List<String> around(long usual, long otherwise, String unit) {
    long scale = usual > 0 && usual < Integer.MAX_VALUE ? usual : otherwise;
    return List.of(Math.max(1, scale / 4) + unit, scale * 4 + unit);
  }

  private static String text(Object value) {
    return value == null ? "" : value.toString().replaceAll("\\s+", " ");
  }
}
