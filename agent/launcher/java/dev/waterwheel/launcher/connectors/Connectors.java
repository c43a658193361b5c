package dev.waterwheel.launcher.connectors;

import dev.waterwheel.internals.Fields;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.util.function.BiFunctionWithException;
import org.apache.flink.util.function.FunctionWithException;
import org.slf4j.LoggerFactory;

/** The connectors that META-INF/services lists, and the ways to ask them. */
public final class Connectors {
    public static final List<Connector> ALL = load(Connector.class.getClassLoader());
    public static final List<SourceConnector> SOURCES = select(SourceConnector.class);
    public static final List<SinkConnector> SINKS = select(SinkConnector.class);

    private Connectors() {}

    /** Leaves out a connector that cannot be loaded. */
    static List<Connector> load(ClassLoader classes) {
        Iterator<Connector> listed =
                ServiceLoader.load(Connector.class, classes).iterator();
        List<Connector> all = new ArrayList<>();
        while (true) {
            try {
                if (!listed.hasNext()) {
                    return List.copyOf(all);
                }
                all.add(listed.next());
            } catch (ServiceConfigurationError | LinkageError e) {
                LoggerFactory.getLogger(Connectors.class).warn("Nothing will be known of one connector", e);
            }
        }
    }

    private static <C> List<C> select(Class<C> kind) {
        return ALL.stream().filter(kind::isInstance).map(kind::cast).collect(Collectors.toUnmodifiableList());
    }

    /** Returns the first answer that is known. */
    public static <C, T, E extends Exception> Optional<T> ask(
            List<C> asked, FunctionWithException<C, Optional<T>, E> question) throws E {
        for (C one : asked) {
            Optional<T> answer = question.apply(one);
            if (answer.isPresent()) {
                return answer;
            }
        }
        return Optional.empty();
    }

    /** Asks about each object in the operator of a source, the nearest first: a source can be inside another. Other nodes have no answer. */
    static <T, E extends Exception> Optional<T> askAboutParts(
            StreamNode node, BiFunctionWithException<SourceConnector, Object, Optional<T>, E> question) throws E {
        List<Object> parts = node.getInEdges().isEmpty() ? Fields.all(node.getOperatorFactory()) : List.of();
        return ask(parts, part -> ask(SOURCES, one -> question.apply(one, part)));
    }

    /** See {@link SourceConnector#canRest}. */
    public static boolean canRest(StreamNode source) {
        return askAboutParts(source, (one, part) -> Optional.of(part).filter(one::canRest))
                .isPresent();
    }

    /** Takes the state of a {@link MovableSource}, or null. See {@link SourceConnector#readPositions}. */
    public static Map<String, Long> readPositions(OperatorState state) throws IOException {
        return ask(SOURCES, connector -> connector.readPositions(state)).orElse(Map.of());
    }

    public static boolean isPartOfTable(Object operator) {
        return operator != null && ALL.stream().anyMatch(connector -> connector.isPartOfTable(operator));
    }

    /** Whether an object is of one of some classes. A name that ends in a dot stands for a package. */
    public static boolean isOf(Object object, String... classes) {
        String name = object.getClass().getName();
        return Stream.of(classes).anyMatch(known -> known.endsWith(".") ? name.startsWith(known) : name.equals(known));
    }

    /** Compares the class without its package, since programs bring shaded copies of connectors. */
    public static boolean isCalled(Object object, String simpleName) {
        return object != null && object.getClass().getName().replace('$', '.').endsWith("." + simpleName);
    }
}
