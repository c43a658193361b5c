package dev.waterwheel.sql.connectors.jdbc;

import dev.waterwheel.internals.Classes;
import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.Server;
import dev.waterwheel.sql.connectors.UsedTable;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.util.ExceptionUtils;

/**
 * Asks a database whether it takes a login and has a table with its columns. It reads no row. For change capture it leaves
 * the questions to its {@link Log}.
 */
public final class DatabaseServer implements Server {
    private static final String DATABASE = "the database";
    private static final String TABLE = "'table-name'";

    private final Log log;
    private final boolean captures;
    private final String url;
    private final String driver;

    /** Null: it is not asked. */
    private final Dialect dialect;

    private final Properties properties = new Properties();

    /** Asks a database whether its log has what change capture needs. */
    public interface Log {
        List<Finding> ask(Connection connection, List<UsedTable> tables) throws SQLException;
    }

    /** Takes the log that the table reads, or null if it reads or writes rows. */
    public DatabaseServer(Map<String, String> options, String url, Log log) {
        this.url = url;
        this.log = log;
        captures = log != null;
        dialect = Dialect.of(url);
        driver = options.getOrDefault("driver", dialect == null ? "" : dialect.driver);
        options.forEach((key, value) -> {
            String property = key.equals("username")
                    ? "user"
                    : key.replaceFirst("^(debezium\\.database|jdbc\\.properties)\\.", "");
            if (key.equals("password") || !property.equals(key)) {
                properties.put(property, value);
            }
        });
    }

    @Override
    public Object connection() {
        return List.of(captures, url, driver, properties);
    }

    @Override
    public Set<String> addresses() {
        if (dialect == null) {
            return Set.of();
        }
        String hosts = url.contains("//") ? url.replaceFirst("(?s)^.*?//(?:[^/?]*@)?([^/?]*).*", "$1") : "localhost";
        return Stream.of(hosts.toLowerCase(Locale.ROOT).split(","))
                .map(host -> host.matches(".*:\\d+") ? host : host + ":" + dialect.port)
                .collect(Collectors.toSet());
    }

    @Override
    public List<Finding> ask(List<UsedTable> tables, Duration timeout) {
        List<Finding> findings = new ArrayList<>();
        if (dialect == null) {
            tables.forEach(table ->
                    findings.add(Finding.notKnown(table, "of databases, a check asks only PostgreSQL and MySQL")));
        } else if ((url + properties.keySet()).toLowerCase(Locale.ROOT).contains("createdatabaseifnotexist")) {
            tables.forEach(table -> findings.add(
                    Finding.notKnown(table, "the database was not asked, since a connection may create it")));
        } else {
            try (Connection connection = connect(timeout)) {
                if (captures) {
                    findings.addAll(askLog(connection, tables));
                } else {
                    tables.forEach(table -> findings.add(askTable(connection, table, timeout)));
                }
            } catch (SQLException e) {
                tables.subList(findings.size(), tables.size()).forEach(table -> findings.add(notConnected(table, e)));
            } catch (ReflectiveOperationException e) {
                tables.forEach(table -> findings.add(Finding.failed(table, DATABASE, e)));
            }
        }
        return findings;
    }

    /** Reads the columns of the first table that a test takes by its schema and name. Without a test, it reads the named one. */
    public List<List<String>> askColumns(String name, BiPredicate<String, String> isCaptured, Duration timeout)
            throws IOException {
        if (dialect == null
                || (url + properties.keySet()).toLowerCase(Locale.ROOT).contains("createdatabaseifnotexist")) {
            throw new IOException(
                    "only PostgreSQL and MySQL are asked for columns, and only if a connection creates no database");
        }
        try (Connection connection = connect(timeout)) {
            DatabaseColumns columns = new DatabaseColumns(connection, dialect, timeout);
            return isCaptured == null ? columns.readNamed(name) : columns.readFirstOf(isCaptured);
        } catch (SQLException e) {
            throw new IOException(explainUnasked(e));
        } catch (ReflectiveOperationException e) {
            throw new IOException(
                    "the job lacks the driver " + driver + ". Add jdbc or mysql-driver to spec.connectors");
        }
    }

    /** It quotes nothing of the failure, which can have the login. */
    private String explainUnasked(SQLException failure) {
        switch (dialect.faultOf(failure)) {
            case LOGIN:
            case PRIVILEGE:
                return "the database refuses the login. Correct 'username' or 'password', or let the user in from this cluster";
            case DATABASE:
                return "the server has no such database. Correct its name";
            default:
                return isSilence(failure)
                        ? "the database gives no answer. Correct its address"
                        : "the database could not be asked (error " + dialect.codeOf(failure) + ")";
        }
    }

    private Connection connect(Duration timeout) throws SQLException, ReflectiveOperationException {
        Properties all = new Properties();
        all.putAll(properties);
        all.put("connectTimeout", Long.toString(timeout.toSeconds() * dialect.second));
        all.put("socketTimeout", Long.toString(2 * timeout.toSeconds() * dialect.second)); // a query is cancelled first
        ClassLoader classes = Thread.currentThread().getContextClassLoader();
        Driver instance = (Driver) Classes.instantiate(driver, classes);
        forgetDrivers();
        Connection connection = instance.connect(url, all);
        if (connection == null) {
            throw new SQLException("the driver does not take the URL");
        }
        return connection;
    }

    /** A driver registers itself, which would keep all classes of this check in the memory of a shared Flink. */
    private static void forgetDrivers() throws SQLException {
        for (Driver registered : DriverManager.drivers().collect(Collectors.toList())) {
            if (registered.getClass().getClassLoader() == DatabaseServer.class.getClassLoader()) {
                DriverManager.deregisterDriver(registered);
            }
        }
    }

    public Finding notConnected(UsedTable table, SQLException failure) {
        String database = captures ? "'database-name'" : "'url'";
        switch (dialect.faultOf(failure)) {
            case LOGIN:
                return Finding.refused(
                        table,
                        "'password' or 'username'",
                        "the database refuses the login. Correct it, or let it in from this cluster");
            case DATABASE:
                return Finding.refused(
                        table, database, "the server has no such database. Create it, or correct the name");
            case PRIVILEGE:
                return Finding.refused(
                        table,
                        "'username' or " + database,
                        "the user may not connect to this database. Grant that, or correct the name");
            default:
                return isSilence(failure)
                        ? Finding.silent(table, captures ? "'hostname' or 'port'" : "'url'", DATABASE)
                        : unexplained(table, failure);
        }
    }

    private static boolean isSilence(SQLException failure) {
        return Stream.of(
                        SocketException.class,
                        SocketTimeoutException.class,
                        UnknownHostException.class,
                        EOFException.class)
                .anyMatch(kind -> ExceptionUtils.findThrowable(failure, kind).isPresent());
    }

    private List<Finding> askLog(Connection connection, List<UsedTable> tables) {
        try {
            return log.ask(connection, tables);
        } catch (SQLException e) {
            return tables.stream().map(table -> unexplained(table, e)).collect(Collectors.toList());
        }
    }

    private Finding askTable(Connection connection, UsedTable table, Duration timeout) {
        String name = table.options.get("table-name");
        if (!dialect.isName(name) || !table.columns.stream().allMatch(dialect::isName)) {
            return Finding.notKnown(
                    table,
                    "the database takes the login; the table was not looked for, since its name or a column's is no plain one");
        }
        String asked = "";
        try {
            connection.setReadOnly(true);
            connection.setAutoCommit(false);
            select(connection, name, "1", timeout);
            for (String column : table.columns) {
                asked = column;
                select(connection, name, dialect.quote(column), timeout);
            }
            return Finding.passed(table, "the database takes the login and has the table with its columns");
        } catch (SQLException e) {
            return notSelected(table, asked, e);
        }
    }

    private void select(Connection connection, String table, String what, Duration timeout) throws SQLException {
        try (java.sql.Statement query = connection.createStatement()) {
            query.setQueryTimeout((int) timeout.toSeconds());
            query.execute("SELECT " + what + " FROM " + dialect.quote(table) + " WHERE 1 = 0");
        } finally {
            connection.rollback();
        }
    }

    public Finding notSelected(UsedTable table, String column, SQLException failure) {
        String name = table.options.get("table-name");
        switch (dialect.faultOf(failure)) {
            case TABLE:
                return Finding.refused(
                        table,
                        TABLE,
                        "the database has no " + table.named("table", name) + ". Create it, or correct the name");
            case COLUMN:
                return Finding.refused(
                        table,
                        TABLE,
                        "that table has no " + table.named("column", column) + ". Add it there, or correct the name");
            case PRIVILEGE:
                return Finding.notKnown(table, "the database takes the login, but does not let it read the table");
            default:
                return unexplained(table, failure);
        }
    }

    private Finding unexplained(UsedTable table, SQLException failure) {
        return Finding.notKnown(table, "the database could not be asked (error " + dialect.codeOf(failure) + ")");
    }
}
