package dev.waterwheel.sql.connectors.jdbc;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Map;
import java.util.regex.Pattern;

/** The databases that a check asks. To connect to some others creates a database, or a file. */
public enum Dialect {
    POSTGRESQL(
            "jdbc:postgresql:",
            "org.postgresql.Driver",
            "5432",
            1,
            Map.of(
                    "28P01",
                    Fault.LOGIN,
                    "28000",
                    Fault.LOGIN,
                    "3D000",
                    Fault.DATABASE,
                    "42P01",
                    Fault.TABLE,
                    "3F000",
                    Fault.TABLE,
                    "42703",
                    Fault.COLUMN,
                    "42501",
                    Fault.PRIVILEGE)),
    MYSQL(
            "jdbc:mysql:",
            "com.mysql.cj.jdbc.Driver",
            "3306",
            1000,
            Map.of(
                    "1045",
                    Fault.LOGIN,
                    "1698",
                    Fault.LOGIN,
                    "1049",
                    Fault.DATABASE,
                    "1146",
                    Fault.TABLE,
                    "1054",
                    Fault.COLUMN,
                    "1044",
                    Fault.PRIVILEGE,
                    "1142",
                    Fault.PRIVILEGE,
                    "1143",
                    Fault.PRIVILEGE));

    enum Fault {
        LOGIN,
        DATABASE,
        TABLE,
        COLUMN,
        PRIVILEGE,
        OTHER
    }

    /** Flink puts the text of a name into PostgreSQL's statements as it is, so it could be a query. */
    private static final Pattern POSTGRESQL_NAME = Pattern.compile("(?U)(?:[\\w$.]|\"[^\"]+\")+");

    final String scheme;
    final String driver;
    final String port;

    /** What a second is in the driver's timeouts. */
    final int second;

    private final Map<String, Fault> faults;

    Dialect(String scheme, String driver, String port, int second, Map<String, Fault> faults) {
        this.scheme = scheme;
        this.driver = driver;
        this.port = port;
        this.second = second;
        this.faults = faults;
    }

    /** Null: another database. */
    static Dialect of(String url) {
        for (Dialect dialect : values()) {
            if (url.startsWith(dialect.scheme)) {
                return dialect;
            }
        }
        return null;
    }

    /** Returns the URL of a database on the server that the options of change capture name. */
    public String makeUrl(Map<String, String> options, String database) {
        return scheme + "//" + options.get("hostname") + ":" + options.getOrDefault("port", port) + "/"
                + URLEncoder.encode(database, StandardCharsets.UTF_8);
    }

    Fault faultOf(SQLException failure) {
        return faults.getOrDefault(codeOf(failure), Fault.OTHER);
    }

    String codeOf(SQLException failure) {
        return String.valueOf(this == MYSQL ? failure.getErrorCode() : failure.getSQLState());
    }

    public boolean isName(String text) {
        return this == MYSQL
                ? !text.contains("`")
                : POSTGRESQL_NAME.matcher(text).matches();
    }

    /** As Flink's connector writes it. */
    String quote(String name) {
        return this == MYSQL ? "`" + name + "`" : name;
    }
}
