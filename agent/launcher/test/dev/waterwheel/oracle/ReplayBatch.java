package dev.waterwheel.oracle;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.connectors.JobInput;
import dev.waterwheel.launcher.connectors.Seek;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.flink.streaming.api.graph.StreamGraph;

/** Many {@link ReplayCase}s in one job: runs it, lets the sources age, edits and replays it, and restarts it. */
final class ReplayBatch {
    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("oracle.patience", 120));

    Settings settings = Settings.NONE;

    private final Flink flink;
    private final Path directory;
    private final List<ReplayCase> cases;
    private final boolean onRequest;
    private final int parallelism;
    private final ObjectNode start = Runner.JSON.createObjectNode();
    private int run = 1;

    ReplayBatch(Flink flink, Path directory, List<ReplayCase> cases, boolean onRequest, int parallelism) {
        this.flink = flink;
        this.directory = directory;
        this.cases = new ArrayList<>(cases);
        this.onRequest = onRequest;
        this.parallelism = parallelism;
    }

    void replay() throws Exception {
        Table.ALL.clear();
        grow(false);
        runUntil(Runner.CURRENT.start(config(), script(), start), () -> true, () -> {});
        cases.forEach(ReplayCase::judgeFirstTotal);
        grow(false);
        for (ReplayCase one : cases) {
            one.edited = true;
            if (one.losesHeadBefore) {
                one.source.story.add("lost " + one.source.loseHead());
            }
        }
        StreamGraph graph = Runner.CURRENT.start(consent(), script(), start);
        List<ReplayCase> replayed = cases.stream().filter(one -> one.edited).collect(Collectors.toList());
        for (ReplayCase one : replayed) {
            one.deletedDuring = one.losesHeadDuring ? one.source.loseHead() : 0;
        }
        runUntil(
                graph,
                () -> replayed.stream().allMatch(one -> ReplayGauges.hasEnded(one.source.name)) && allAreRight(),
                () -> replayed.forEach(ReplayCase::judgeAccount));
        cases.forEach(ReplayCase::judgeTables);
    }

    /** Each statement must find its own reader again. */
    void restart() throws Exception {
        grow(true);
        runUntil(Runner.CURRENT.start(config(), script(), start), this::allAreRight, () -> {});
        cases.forEach(ReplayCase::judgeTables);
    }

    /** A run writes its rows, and leaves no snapshot. The next one reads them again, with more behind them. */
    void fail() throws Exception {
        JsonNode snapshot = start.get("snapshot");
        restart();
        start.set("snapshot", snapshot);
        cases.forEach(one -> one.source.expectRereading());
        restart();
    }

    /** Takes back the edits that cannot be replayed, and allows each loss that a statement's own line names. */
    private Configuration consent() throws Exception {
        check(config());
        for (ReplayCase one : cases) {
            boolean isImpossible = one.verdict.says("edited", "replay is not possible");
            one.edited = !isImpossible && one.verdict.keeps() == onRequest;
            one.outcome = isImpossible ? "not_possible" : "not_tried";
        }
        cases.removeIf(one -> !one.edited && !onRequest); // a request cannot give up their state
        Configuration config = config();
        config.setString("waterwheel.state-change.id", "0123456789ab");
        config.setString("waterwheel.state-change.state", "replay");
        config.setString("waterwheel.state-change.requested", String.valueOf(onRequest));
        config.setString("waterwheel.state-change.lose-history", losing());
        JsonNode answer = check(config);
        config.setString(
                "waterwheel.state-change.id",
                onRequest ? "0123456789ab" : answer.at("/change/id").asText());
        config.setString("waterwheel.state-change.lose-history", losing());
        return config;
    }

    private String losing() {
        return cases.stream()
                .filter(one -> one.edited)
                .flatMap(ReplayCase::losing)
                .collect(Collectors.joining(","));
    }

    private JsonNode check(Configuration config) throws Exception {
        JsonNode answer = Runner.CURRENT.check(config, script(), start);
        cases.stream().filter(one -> one.edited).forEach(one -> one.hear(answer));
        return answer;
    }

    private boolean allAreRight() {
        return cases.stream().allMatch(one -> one.wrongTables().count() == 0);
    }

    private void grow(boolean inOrder) throws Exception {
        for (ReplayCase one : cases) {
            one.source.grow(inOrder);
        }
    }

    /** Stops the job when each source has read all and the condition holds, or else when the time is up. */
    private void runUntil(StreamGraph graph, BooleanSupplier isDone, Runnable beforeTheStop) throws Exception {
        Map<String, SalesLog> logs =
                cases.stream().collect(Collectors.toMap(one -> one.source.name, one -> one.source));
        List<SaleFormat.Lines> readers = graph.getSourceIDs().stream()
                .map(id -> (SaleFormat.Lines)
                        Fields.find(graph.getStreamNode(id).getOperatorFactory(), SaleFormat.Lines.class::isInstance)
                                .get(0))
                .collect(Collectors.toList());
        BooleanSupplier hasReadAll =
                () -> readers.stream().allMatch(reader -> reader.idsRead().containsAll(logs.get(reader.table).lastIds));
        applyThePast(graph);
        JobGraph job = flink.submit(graph);
        if (!flink.await(job, hasReadAll, PATIENCE.multipliedBy(3))) {
            throw new TimeoutException("The job has not read its input");
        }
        flink.await(job, isDone, PATIENCE);
        beforeTheStop.run();
        start.put("snapshot", flink.stop(job, directory.resolve("savepoints/t1-r" + run++ + "-0")));
    }

    /** Does what the launcher's steps do to the sources. Only the first run is asked to skip, so later ones have to remember. */
    private void applyThePast(StreamGraph graph) throws IOException {
        Configuration config = config();
        if (run == 1) {
            config.setString(
                    "waterwheel.seek.skips",
                    cases.stream()
                            .flatMap(one -> one.source.skipped.keySet().stream())
                            .collect(Collectors.joining(",")));
        }
        JobInput input = new JobInput(
                graph, start.path("snapshot").textValue(), getClass().getClassLoader());
        input.findStates(Map.of());
        input.inherit("", Map.of());
        new Seek(config).start(input, config);
        input.save(config.getString("execution.checkpointing.dir", ""));
        input.attach(config);
    }

    private List<String> script() {
        return cases.stream().flatMap(one -> one.statements().stream()).collect(Collectors.toList());
    }

    private Configuration config() {
        Configuration config = settings.forRunner(directory.resolve("t1/r" + run + "/checkpoints"));
        config.set(CoreOptions.DEFAULT_PARALLELISM, parallelism);
        if (onRequest) { // no edit of a result keeps the state of a sink that holds its rows
            config.setString("table.exec.sink.upsert-materialize", "NONE");
        }
        if (parallelism > 1) { // a task can be without a partition
            config.setString("table.exec.source.idle-timeout", "1 s");
        }
        if (start.has("snapshot")) {
            config.setString(
                    "execution.state-recovery.path", start.get("snapshot").asText());
        }
        return config;
    }
}
