package dev.waterwheel.launcher.guard;

import dev.waterwheel.launcher.state.StateHeaders;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.memory.ByteStreamStateHandle;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.util.StringUtils;

/** Snapshots that no job has written. */
public final class Runs {
    private Runs() {}

    /** Takes the options of a {@link Consent} without their prefix, each followed by its value. */
    static Configuration allowing(String... options) {
        Configuration config = new Configuration();
        for (int i = 0; i < options.length; i += 2) {
            config.setString("waterwheel.state-change." + options[i], options[i + 1]);
        }
        return config;
    }

    static ProgramGraph describe(StreamGraph graph, String program) {
        return GraphReader.read(graph, program, Runs.class.getClassLoader());
    }

    static Comparison compare(ProgramGraph before, ProgramGraph now, String... allowed) {
        return new Comparison(before, now, held(before, before), new Consent(allowing(allowed)));
    }

    /** State for each operator that can have some. Nothing in its headers is against a restore. */
    static List<Held> held(ProgramGraph writer, ProgramGraph saved) {
        List<Held> all = new ArrayList<>();
        for (ProgramGraph.Operator operator : writer.operators) {
            if (operator.stateful) {
                OperatorState state = state(new OperatorID(StringUtils.hexStringToByte(operator.id)));
                state.setCoordinatorState(new ByteStreamStateHandle("state", new byte[1]));
                Held held = new Held(state, saved);
                held.headers = StateHeaders.notRead("");
                all.add(held);
            }
        }
        return all;
    }

    /** Flink 2 takes a name and a uid before the id. */
    public static OperatorState state(OperatorID id) {
        try {
            Constructor<?> constructor = OperatorState.class.getConstructors()[0];
            return (OperatorState)
                    (constructor.getParameterCount() == 3
                            ? constructor.newInstance(id, 1, 128)
                            : constructor.newInstance("operator", null, id, 1, 128));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
