package dev.waterwheel.launcher.connectors.postgres.hooks;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Properties;
import org.apache.flink.api.common.functions.RichFunction;

/**
 * Takes back what earlier attempts at the first read of the default source may have written to a sink without transactions. The job's
 * slot has each change since before those attempts. Up to the view of the new read, the job gets each old row of these changes as an
 * insertion and a deletion. That removes the row from a sink with a key, and adds nothing to a total.
 *
 * <p>These pairs are the beginning of the first read. So they precede its rows, and no checkpoint moves the slot before their end.
 */
public final class Retraction {
    /** An offset has this key if the log before the first read had an old row that was not taken back. A restore drops the key. */
    public static final String INCOMPLETE = "lsn_unretracted";

    /** An old row can fail the job, and nobody can correct it in the log. So later attempts of a job leave the pairs out. */
    private static final int MOST_ATTEMPTS = 4;

    /** The source's thread starts that of the engine, which starts the one that reads. */
    private static final ThreadLocal<Integer> ATTEMPT = new InheritableThreadLocal<>();

    private static final ThreadLocal<Retraction> CURRENT = new InheritableThreadLocal<>();

    private final Connection database;
    private final boolean isPossible;

    /** From the creation of the view until the read of the tables begins. */
    private boolean isUnderWay;

    private boolean isComplete;
    private long view;
    private Object slotPosition;
    private long nextCommit;
    private boolean hasWholeOldRow;

    private Retraction(Connection database, boolean isPossible) {
        this.database = database;
        this.isPossible = isPossible;
    }

    /** Only pgoutput tells whether an old row is whole. Both other options would act at the end of the pairs, or amid them. */
    public static boolean suits(Properties settings) {
        return FirstRead.readsTables(settings)
                && settings.getProperty("plugin.name", "").trim().equalsIgnoreCase("pgoutput")
                && !Boolean.parseBoolean(settings.getProperty("slot.drop.on.stop"))
                && !Boolean.parseBoolean(settings.getProperty("provide.transaction.metadata"));
    }

    public static void noteAttempt(RichFunction source) {
        ATTEMPT.set(source.getRuntimeContext().getTaskInfo().getAttemptNumber());
    }

    public static void noteSlot(Object slot, Properties settings, Connection database) {
        boolean isPossible = suits(settings) && ATTEMPT.get() != null && ATTEMPT.get() < MOST_ATTEMPTS;
        CURRENT.set(FirstRead.findsOldSlot(slot, settings) ? new Retraction(database, isPossible) : null);
    }

    /** The view of a new slot ends with the next command on its connection. So the transaction of the read takes it at once. */
    public static void holdView(String name, long address) throws SQLException {
        Retraction current = CURRENT.get();
        if (current == null || !current.isPossible) {
            return;
        }
        current.database.commit();
        try (Statement statement = current.database.createStatement()) {
            statement.execute(
                    "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '" + name + "'");
        }
        current.view = address;
        current.isUnderWay = true;
        current.isComplete = true;
    }

    public static boolean isUnderWay() {
        Retraction current = CURRENT.get();
        return current != null && current.isUnderWay;
    }

    /** A commit would end the view. */
    public static void commit(Connection connection) throws SQLException {
        if (!isUnderWay() || connection != CURRENT.get().database) {
            connection.commit();
        }
    }

    public static void noteSlotPosition(Object position) {
        if (isUnderWay()) {
            CURRENT.get().slotPosition = position;
        }
    }

    public static Object chooseStart(Object ofView) {
        return isUnderWay() ? CURRENT.get().slotPosition : ofView;
    }

    /** Takes the message of pgoutput, which begins with the address of the commit. */
    public static void noteBegin(ByteBuffer message) {
        if (isUnderWay()) {
            CURRENT.get().nextCommit = message.getLong(message.position());
        }
    }

    /** Takes an update or a deletion of pgoutput. After the table's id, it tells whether the whole old row follows. */
    public static void noteChange(ByteBuffer message) {
        if (isUnderWay()) {
            CURRENT.get().hasWholeOldRow = message.get(message.position() + Integer.BYTES) == 'O';
        }
    }

    /** Takes Debezium's operation of a change in a table of the job. */
    public static boolean givesPair(Object operation) {
        if (!isUnderWay() || operation.toString().equals("CREATE")) {
            return false;
        }
        Retraction current = CURRENT.get();
        boolean hasOldRow = current.hasWholeOldRow && !operation.toString().equals("TRUNCATE");
        current.isComplete &= hasOldRow;
        return hasOldRow;
    }

    /** The stream ends before the first transaction that the view lacks. */
    public static boolean streamsOn(boolean isRunning) {
        if (!isUnderWay()) {
            return isRunning;
        }
        Retraction current = CURRENT.get();
        return isRunning && current.nextCommit < current.view && !Streaming.hasReached(current.view);
    }

    /** Returns whether the transaction of the read has its view already. */
    public static boolean end() {
        boolean hasView = isUnderWay();
        if (hasView) {
            CURRENT.get().isUnderWay = false;
        }
        return hasView;
    }

    public static void describe(Map<String, Object> offset) {
        Retraction current = CURRENT.get();
        if (current != null && !current.isComplete) {
            offset.put(INCOMPLETE, 1L);
        }
    }
}
