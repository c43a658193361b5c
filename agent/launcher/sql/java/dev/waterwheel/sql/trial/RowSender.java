package dev.waterwheel.sql.trial;

import static dev.waterwheel.internals.LauncherMembers.OPEN_ROWS;
import static dev.waterwheel.internals.LauncherMembers.PUT_ROWS;

import dev.waterwheel.sql.detour.Cells;
import dev.waterwheel.sql.detour.HeldRows;
import dev.waterwheel.sql.detour.Output;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.flink.api.common.functions.AggregateFunction;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.table.data.RowData;

/**
 * Holds the table of one output of a try, and sends it to the launcher's TriedRows in the JobManager. It fails the job when the agent
 * no longer asks for the rows, so no try outlives its agent.
 */
final class RowSender extends AbstractStreamOperator<Void> implements OneInputStreamOperator<RowData, Void> {
    private static final long serialVersionUID = 1;
    private static final long EVERY_MILLIS = 200;

    private final String id;
    private final Output table;
    private final int mostRows;
    private final long mostBytes;
    private transient HeldRows held;
    private transient boolean hasChanged;

    /** Whether the table is to be sent as soon as an update is whole. */
    private transient boolean isDue;

    RowSender(String id, Output table, int mostRows, long mostBytes) {
        this.id = id;
        this.table = table;
        this.mostRows = mostRows;
        this.mostBytes = mostBytes;
    }

    /** In the JobManager, before the job starts. */
    static void open(String id, List<Output> outputs) {
        List<String> empty = outputs.stream()
                .map(output -> json(output, new HeldRows(output.key, 0, 0)))
                .collect(Collectors.toList());
        OPEN_ROWS.call(triedRows(), id, empty);
    }

    @Override
    public void open() {
        held = new HeldRows(table.key, mostRows, mostBytes);
        sendLater();
    }

    @Override
    public void processElement(StreamRecord<RowData> record) throws IOException {
        boolean isComplete = held.hasMore && !table.changes;
        if (!isComplete) {
            held.take(record.getValue().getRowKind(), Cells.of(record.getValue(), table.types));
            hasChanged = true;
        }
        if (isDue && !held.isWithinAnUpdate()) {
            send();
        }
    }

    @Override
    public void finish() throws IOException {
        send();
    }

    private void sendLater() {
        getProcessingTimeService().registerTimer(System.currentTimeMillis() + EVERY_MILLIS, time -> {
            if (isDue || !held.isWithinAnUpdate()) {
                send();
            } else {
                isDue = true;
            }
            sendLater();
        });
    }

    private void send() throws IOException {
        String rows = hasChanged ? json(table, held) : "";
        hasChanged = false;
        isDue = false;
        if (!getRuntimeContext()
                .getGlobalAggregateManager()
                .updateGlobalAggregate(id + table.number, rows, new Delivery(id, table.number))) {
            throw new IOException("The agent no longer asks for the rows of this try");
        }
    }

    private static String json(Output table, HeldRows held) {
        List<Map<String, String>> columns = new ArrayList<>();
        for (int i = 0; i < table.columns.size(); i++) {
            String type = table.types.get(i).asSummaryString().replaceAll(" \\*(ROWTIME|PROCTIME)\\*", "");
            columns.add(Map.of("name", table.columns.get(i), "type", type));
        }
        return Cells.json(Map.of(
                "name", table.name,
                "line", table.line,
                "columns", columns,
                "changes", table.changes,
                "more", held.hasMore,
                "hadRows", held.hadRows,
                "rows", held.rows()));
    }

    private static Class<?> triedRows() {
        return OPEN_ROWS.ownerIn(ClassLoader.getSystemClassLoader());
    }

    /** Flink runs it in the JobManager. Its result is whether the try is still wanted. */
    private static final class Delivery implements AggregateFunction<String, Boolean, Boolean> {
        private static final long serialVersionUID = 1;
        private final String id;
        private final int number;

        Delivery(String id, int number) {
            this.id = id;
            this.number = number;
        }

        @Override
        public Boolean add(String rows, Boolean before) {
            return PUT_ROWS.call(triedRows(), id, number, rows);
        }

        @Override
        public Boolean createAccumulator() {
            return true;
        }

        @Override
        public Boolean getResult(Boolean isWanted) {
            return isWanted;
        }

        @Override
        public Boolean merge(Boolean a, Boolean b) {
            return a && b;
        }
    }
}
