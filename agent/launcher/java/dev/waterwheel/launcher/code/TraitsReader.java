package dev.waterwheel.launcher.code;

import static dev.waterwheel.internals.GraphMembers.SOURCE;

import dev.waterwheel.launcher.code.Fingerprints.Fingerprint;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.tool.Digest;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.flink.streaming.api.graph.StreamEdge;
import org.apache.flink.streaming.api.graph.StreamNode;

/** Finds the {@link Traits} of the operators of one graph. It must get each operator after its inputs. */
public final class TraitsReader {
    /** These send the very rows that they get. */
    private static final Set<String> PASS_ROWS =
            Set.of("StreamFilter", "TimestampsAndWatermarksOperator", "TimestampsAndWatermarksOperatorFactory");

    /** What an operator adds to the traits of the next ones. */
    private static final class Output {
        Set<String> feeders;
        Set<String> rows;
        final Set<Traits> steps = new HashSet<>();
    }

    private final Fingerprints fingerprints;
    private final String program;
    private final Map<Integer, Output> outputs = new HashMap<>();

    /** The program's digest stands for all code that is not known, which so differs in each other program. */
    public TraitsReader(ClassLoader classes, String program) {
        fingerprints = new Fingerprints(classes);
        this.program = program;
    }

    /** Takes the node's operator or its factory, and the digest of what it reads, which may be empty. */
    public Traits read(StreamNode node, Object operator, String origin, boolean stateful) {
        Optional<Object> decoder = origin.isEmpty()
                ? Optional.empty()
                : Connectors.ask(Connectors.ALL, connector -> connector.findDecoder(SOURCE.ofAny(operator)));
        Object[] selectors = node.getStatePartitioners();
        Fingerprint code = fingerprints.of(new Object[] {decoder.orElse(operator), selectors});
        Set<String> rows = inputs(node, input -> input.rows);
        Traits traits = new Traits();
        traits.code = origin.isEmpty() ? orProgram(code.own) : origin;
        if (node.getStateKeySerializer() != null) {
            traits.selectors = fingerprints.ofKey(selectors);
            traits.keys = Digest.of(orProgram(fingerprints.of(selectors).whole), rows);
        }
        boolean passesRows =
                operator != null && PASS_ROWS.contains(operator.getClass().getSimpleName());
        link(node, traits, stateful, passesRows ? rows : Set.of(Digest.of(orProgram(code.whole), rows)));
        return traits;
    }

    /** Takes an operator of the Table API, with a digest of its query. That does not show all that shapes its rows. */
    public void notePlanned(StreamNode node, String query, boolean stateful) {
        Traits traits = new Traits();
        traits.code = query;
        link(node, traits, stateful, Set.of(program));
    }

    private void link(StreamNode node, Traits traits, boolean stateful, Set<String> rows) {
        Output output = new Output();
        node.getInEdges().forEach(edge -> output.steps.addAll(outputs.get(edge.getSourceId()).steps));
        output.steps.forEach(step -> traits.steps.add(step.code));
        Collections.sort(traits.steps);
        output.rows = rows;
        output.feeders = inputs(node, input -> input.feeders);
        traits.feeders = Digest.of(output.feeders);
        if (stateful) {
            output.feeders = Set.of(Digest.of(traits.code, traits.feeders));
        } else {
            output.steps.add(traits);
        }
        outputs.put(node.getId(), output);
    }

    /** A plain edge adds nothing, so a step in its middle changes nothing. */
    private Set<String> inputs(StreamNode node, Function<Output, Set<String>> part) {
        Set<String> all = new TreeSet<>();
        for (StreamEdge edge : node.getInEdges()) {
            String side = edge.getOutputTag() == null ? "" : edge.getOutputTag().getId();
            Set<String> sent = part.apply(outputs.get(edge.getSourceId()));
            sent = side.isEmpty() ? sent : Set.of(Digest.of(sent, side));
            all.addAll(edge.getTypeNumber() == 0 ? sent : Set.of(Digest.of(sent, edge.getTypeNumber())));
        }
        return all;
    }

    private String orProgram(String digest) {
        return digest.isEmpty() ? program : digest;
    }
}
