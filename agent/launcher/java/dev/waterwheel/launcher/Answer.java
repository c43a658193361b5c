package dev.waterwheel.launcher;

import java.util.Map;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/**
 * How a tool of this jar answers the agent. The agent runs the tool's main() by Flink's call for the plan of a program,
 * which starts no job. The answer is the name of the job in that plan: Flink returns a name as it is.
 */
public final class Answer {
    public static final ObjectMapper JSON = new ObjectMapper();

    private Answer() {}

    /** Ends main() with an answer. Does not return. */
    public static void give(Map<String, ?> answer) throws Exception {
        give(StreamExecutionEnvironment.getExecutionEnvironment(), answer);
    }

    /** The same with the environment that main() began with, for a tool that ran another program since. */
    static void give(StreamExecutionEnvironment env, Map<String, ?> answer) throws Exception {
        env.fromSequence(0, 0).sinkTo(new DiscardingSink<>());
        env.execute(JSON.writeValueAsString(answer));
    }
}
