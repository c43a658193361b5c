package dev.waterwheel.sql.cases;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.detour.Cells;
import dev.waterwheel.sql.script.Cause;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;

/**
 * Talks with internal/sqlcases in lines of JSON on the standard input and output. It answers the script with its tables, and then
 * each case with its results. It ends the process with its input.
 */
public final class Conversation {
    private static final Map<String, String> CLUSTER = Map.of(
            "rest.bind-address", "localhost",
            "web.submit.enable", "false",
            "jobmanager.bind-host", "localhost",
            "taskmanager.bind-host", "localhost",
            "taskmanager.memory.managed.size", "1g", // operators take it page by page
            "heartbeat.timeout", "1h",
            "pekko.ask.timeout", "5min");

    private static final PrintStream ANSWERS = new PrintStream(System.out, true, UTF_8);
    private static final BufferedReader REQUESTS = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    private static final CompletableFuture<TestedScript> PLANNED = new CompletableFuture<>();

    private Conversation() {}

    public static void serve() {
        System.setOut(System.err); // a function may print
        new Thread(Conversation::startFlink).start();
        try {
            TestedScript script = new TestedScript(Cells.JSON.readTree(REQUESTS.readLine()));
            answer(script.describe());
            PLANNED.complete(script);
        } catch (Throwable e) { // also an AssertionError of the planner: Flink's threads would wait for good
            answer(Map.of("error", e instanceof StatementException ? e.getMessage() : Cause.telling(e)));
            Runtime.getRuntime().halt(0);
        }
    }

    private static void startFlink() {
        try {
            StreamExecutionEnvironment env =
                    StreamExecutionEnvironment.createLocalEnvironment(1, Configuration.fromMap(CLUSTER));
            env.fromSequence(0, 0).transform("cases", Types.LONG, new Host()).sinkTo(new DiscardingSink<>());
            env.execute();
        } catch (Exception | LinkageError e) {
            System.err.println(Cause.telling(e));
        }
        Runtime.getRuntime().halt(1);
    }

    /** The only operator that Flink runs itself. It lends its task to those of the script. */
    private static final class Host extends AbstractStreamOperator<Long> implements OneInputStreamOperator<Long, Long> {
        private static final long serialVersionUID = 1;

        @Override
        public void processElement(StreamRecord<Long> start) throws Exception {
            TestedScript script = PLANNED.get();
            SerialRun run = new SerialRun(script.session.job().graph, getContainingTask());
            for (String line = REQUESTS.readLine(); line != null; line = REQUESTS.readLine()) {
                answer(new Case(script, run).answer(Cells.JSON.readTree(line)));
            }
            Runtime.getRuntime().halt(0);
        }
    }

    private static void answer(Object answer) {
        ANSWERS.println(Cells.json(answer));
    }
}
