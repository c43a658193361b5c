package dev.waterwheel.sql.connectors;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Finds a connector in the list in META-INF/services. The first whose name matches answers. */
public final class Connectors {
    private static final int MOST_BROKEN = 100;
    private static final List<Connector> ALL = load(Connector.class.getClassLoader());
    private static final Unknown UNKNOWN = new Unknown();

    private Connectors() {}

    private static final class Unknown extends NamedConnector implements SourceConnector, SinkConnector {
        Unknown() {
            super("", "its system");
        }
    }

    /** A connector that cannot be loaded is not known. The limit ends the search if the list itself cannot be read. */
    static List<Connector> load(ClassLoader classes) {
        List<Connector> all = new ArrayList<>();
        Iterator<Connector> listed =
                ServiceLoader.load(Connector.class, classes).iterator();
        for (int broken = 0; broken < MOST_BROKEN; broken++) {
            try {
                listed.forEachRemaining(all::add);
                break;
            } catch (ServiceConfigurationError | LinkageError e) {
                LoggerFactory.getLogger(Connectors.class).warn("A connector cannot be loaded, so it is not known", e);
            }
        }
        return all;
    }

    /** Returns those of a kind, in the order of the list. */
    public static <T extends Connector> Stream<T> list(Class<T> kind) {
        return ALL.stream().filter(kind::isInstance).map(kind::cast);
    }

    public static String nameIn(Map<String, String> options) {
        return options.getOrDefault("connector", "");
    }

    public static Connector of(Map<String, String> options) {
        return find(nameIn(options));
    }

    public static Connector find(String name) {
        return find(name, Connector.class);
    }

    public static SourceConnector findSource(String name) {
        return find(name, SourceConnector.class);
    }

    public static SinkConnector findSink(String name) {
        return find(name, SinkConnector.class);
    }

    /** Returns the source whose system an option of the role ADDRESS leads to, whichever connector a table names. */
    public static SourceConnector findByAddress(String key) {
        return list(SourceConnector.class)
                .filter(source -> key.matches(source.describeOptions().getOrDefault(OptionRole.ADDRESS, "")))
                .findFirst()
                .orElse(UNKNOWN);
    }

    private static <T extends Connector> T find(String name, Class<T> kind) {
        return list(kind)
                .filter(known -> name.matches(known.name()))
                .findFirst()
                .orElse(kind.cast(UNKNOWN));
    }
}
