package dev.waterwheel.launcher.connectors.cdc;

import static dev.waterwheel.internals.ConnectorMembers.DEBEZIUM_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.FUNCTION_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.HOSTNAME;
import static dev.waterwheel.internals.ConnectorMembers.PASSWORD;
import static dev.waterwheel.internals.ConnectorMembers.PORT;
import static dev.waterwheel.internals.ConnectorMembers.TABLE_LIST;
import static dev.waterwheel.internals.ConnectorMembers.USERNAME;

import dev.waterwheel.internals.Classes;
import dev.waterwheel.internals.DeclaredField;
import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.connectors.AskedSource;
import dev.waterwheel.launcher.connectors.Claim;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.Restore;
import dev.waterwheel.launcher.connectors.Unknown;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;

/** A source of Flink CDC that reads the log of a database. It asks with the source's own login. */
public abstract class LogSource extends AskedSource implements Claim.Server {
    protected static final String DATABASE = "database.";
    private static final String FUNCTION = "DebeziumSourceFunction";

    /** A look takes one connection. With the rounds of the watch, that is one each minute, or four before the first position. */
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(50);

    private static final Duration BETWEEN_FIRST_LOOKS = Duration.ofSeconds(15);

    /** With Debezium's names. */
    protected final Properties settings = new Properties();

    /** An offset without this value has no position in the log. */
    private final String position;

    private final FirstRead firstRead;

    /** Null: Flink has not restored the job yet. */
    private volatile ClassLoader jobClasses;

    private volatile String toldTruncate;
    private long nextLook = System.nanoTime();

    /** Takes a part that {@link #reads} the database, and the fields that only its kind has, each with its name in the settings. */
    protected LogSource(Object part, Map<DeclaredField, String> ownFields, String position) {
        this.position = position;
        tell("captures", true);
        if (isWithoutChunks(part)) {
            settings.putAll(FUNCTION_SETTINGS.<Properties>get(part));
            firstRead = FirstRead.inOnePiece(settings.getProperty("snapshot.mode", "initial"));
            return;
        }
        firstRead = FirstRead.inChunks(Fields.find(part, field -> Connectors.isCalled(field, "StartupMode")));
        List<String> tables = TABLE_LIST.ofAny(part);
        copy(tables == null ? null : String.join(",", tables), TableFilter.TABLES);
        Map.of(HOSTNAME, "hostname", PORT, "port", USERNAME, "user", PASSWORD, "password")
                .forEach((field, name) -> copy(field.ofAny(part), DATABASE + name));
        ownFields.forEach((field, name) -> copy(field.ofAny(part), name));
        copy(DEBEZIUM_SETTINGS.ofAny(part), "");
    }

    /** Whether a part of a source has the settings for a kind of database, which is spelled as in the connector's classes. */
    public static boolean reads(Object part, String kind) {
        return Connectors.isCalled(part, FUNCTION)
                ? FUNCTION_SETTINGS
                        .<Properties>get(part)
                        .getProperty("connector.class", "")
                        .contains(kind)
                : Connectors.isCalled(part, kind + "SourceConfigFactory");
    }

    protected static boolean isWithoutChunks(Object part) {
        return Connectors.isCalled(part, FUNCTION);
    }

    /** For a map, the name is the prefix of each entry. */
    private void copy(Object value, String name) {
        if (value instanceof Map) {
            ((Map<?, ?>) value).forEach((key, entry) -> copy(entry, name + key));
        } else if (value != null) {
            settings.put(name, value.toString());
        }
    }

    /** Takes the server as //HOST:PORT/. */
    protected abstract Connection connect(String server, Properties login, ClassLoader classes) throws Exception;

    /** Tells if the log lacks a saved offset. Takes whether the run began with it. */
    protected abstract void askLog(Connection database, String offset, boolean isFirst) throws SQLException;

    @Override
    public final void noteGraph(StreamGraph graph, StreamNode node) {
        RepeatingSinks sinks = new RepeatingSinks(graph, node);
        tell("repeatingSinks", List.copyOf(sinks.names));
        tell("retracts", retractsOldRows() && !sinks.followState);
    }

    /** Whether a first read that begins again takes back the rows of earlier attempts. */
    protected boolean retractsOldRows() {
        return false;
    }

    @Override
    public final String positionIn(OperatorState state) throws IOException {
        String offset = offsetIn(state);
        return valueOf(position, offset).isEmpty() ? null : offset;
    }

    @Override
    public final void ask(Restore restore, ClassLoader classes) throws Exception {
        jobClasses = classes;
        String offset = positionIn(restore.saved);
        notePosition(offset != null);
        if (offset == null) {
            tell("attempts", firstRead.countAttempt());
            return;
        }
        try (Connection database = connect(classes)) {
            askLog(database, offset, restore.isFirst);
        }
    }

    @Override
    public final String address() {
        String host = settings.getProperty(DATABASE + "hostname", "").toLowerCase(Locale.ROOT);
        return host + ":" + settings.getProperty(DATABASE + "port");
    }

    @Override
    public final Object login() {
        return Stream.of("hostname", "port", "user", "password", "dbname")
                .map(name -> settings.getProperty(DATABASE + name, ""))
                .collect(Collectors.toList());
    }

    protected final Connection connect(ClassLoader classes) throws Exception {
        Properties login = new Properties();
        settings.stringPropertyNames().stream()
                .filter(name -> name.startsWith(DATABASE))
                .forEach(name -> login.put(name.substring(DATABASE.length()), settings.getProperty(name)));
        String server = "//" + login.remove("hostname") + ":" + login.remove("port") + "/";
        return connect(server, login, classes);
    }

    /** Whether a look needs a connection. */
    protected boolean hasQuestions(FirstRead read) {
        return true;
    }

    /** Tells what the database shows of the source while the job runs. It changes nothing there. */
    protected abstract void lookAt(Connection database, FirstRead read) throws SQLException;

    @Override
    public final boolean isStarting() {
        return firstRead.lacksPosition();
    }

    @Override
    public final void look(OperatorState newest, long checkpoint) throws Exception {
        if (isStarting()) {
            notePosition(hasPosition(newest));
        }
        if (hasQuestions(firstRead) && jobClasses != null && System.nanoTime() - nextLook >= 0) {
            nextLook = System.nanoTime() + (isStarting() ? BETWEEN_FIRST_LOOKS : BETWEEN_LOOKS).toNanos();
            lookOnce();
        }
        noteOffset(offsetIn(newest));
    }

    /** Tells what the source has noted in its own offset, which is empty during the first read. */
    protected abstract void noteOffset(String offset);

    /** Tells each TRUNCATE once, so that it does not hide a later gap. The address is empty if there was none. */
    protected final void tellTruncate(String cause, String origin, String address) {
        if (!address.isEmpty() && !address.equals(toldTruncate)) {
            toldTruncate = address;
            tellGap(cause, origin, address, 0, 0);
        }
    }

    private void lookOnce() {
        try (Connection database = connect(jobClasses)) {
            lookAt(database, firstRead);
            tellUnknown(Unknown.NO_LOOK, false);
        } catch (Exception | LinkageError e) {
            logSilence(e);
            tellUnknown(Unknown.NO_LOOK, true);
        }
        tell("firstRead", firstRead.describe());
    }

    /** A state that cannot be read counts as a position, or the first read would never end. */
    private boolean hasPosition(OperatorState state) {
        try {
            return positionIn(state) != null;
        } catch (IOException | IndexOutOfBoundsException e) {
            return true;
        }
    }

    /** It is synchronized with the facts, so the last report of a source never has a read that has ended. */
    private synchronized void notePosition(boolean isSaved) {
        firstRead.notePosition(isSaved);
        tell("firstRead", firstRead.describe());
        if (isSaved) {
            tell("waits", null);
            tellUnknown(Unknown.NO_LOOK, false);
        }
    }

    /** The JSON of the saved offset; empty: the source still reads its table. Each kind of source has a state of its own. */
    private static String offsetIn(OperatorState saved) throws IOException {
        for (String state : List.of("offset-states", "SourceReaderState")) {
            for (ByteBuffer element : elements(saved, state)) {
                String offset =
                        offsetIn(StandardCharsets.ISO_8859_1.decode(element).toString());
                if (!offset.isEmpty()) {
                    return offset;
                }
            }
        }
        return "";
    }

    static String offsetIn(String element) {
        Matcher found = Pattern.compile("(?s)(?:\"sourceOffset\"|stream-split|binlog-split).{0,16}?(\\{\"[^}]*})")
                .matcher(element);
        return found.find() ? found.group(1) : "";
    }

    protected static String valueOf(String name, String offset) {
        Matcher found =
                Pattern.compile("\"" + name + "\":(?:\"([^\"]*)\"|(\\d+))").matcher(offset);
        return !found.find() ? "" : found.group(found.group(1) != null ? 1 : 2);
    }

    /** Takes the patience in the driver's own unit. */
    protected static Connection open(String driver, String url, Properties login, long patience, ClassLoader classes)
            throws ReflectiveOperationException, SQLException {
        login.putAll(Map.of("connectTimeout", Long.toString(patience), "socketTimeout", Long.toString(patience)));
        return ((Driver) Classes.instantiate(driver, classes)).connect(url, login);
    }

    public static ResultSet query(Connection database, String sql, String... values) throws SQLException {
        PreparedStatement query = database.prepareStatement(sql);
        query.closeOnCompletion();
        for (int i = 0; i < values.length; i++) {
            query.setString(i + 1, values[i]);
        }
        return query.executeQuery();
    }
}
