package dev.waterwheel.sql.connectors;

import dev.waterwheel.sql.connectors.jdbc.DatabaseServer;
import dev.waterwheel.sql.connectors.kafka.KafkaServer;
import dev.waterwheel.sql.planning.UsedTable;
import dev.waterwheel.sql.script.Digests;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Another system, with the login by which a table reaches it. */
public interface Server {
    /** Null: tables of this connector are not asked. */
    static Server of(UsedTable table) {
        switch (table.connector()) {
            case "kafka":
            case "upsert-kafka":
                return new KafkaServer(table.options);
            case "jdbc":
            case "postgres-cdc":
            case "mysql-cdc":
                return new DatabaseServer(table.options);
            default:
                return null;
        }
    }

    /** Equal for tables that can share a connection. So a wrong password is tried once, and locks no account. */
    Object connection();

    /** Where it listens, without the login. */
    Set<String> addresses();

    /** Changes nothing in the system. It waits for no single answer longer than the timeout. */
    List<Finding> ask(List<UsedTable> tables, Duration timeout) throws InterruptedException;

    /** Digests of the addresses that a job uses, for {@code Plan.addresses}. */
    static Set<String> addressesOf(List<UsedTable> tables) {
        Set<String> all = new TreeSet<>();
        tables.stream().map(Server::of).filter(Objects::nonNull).forEach(server -> all.addAll(server.digests()));
        return all;
    }

    default Set<String> digests() {
        return addresses().stream().map(Digests::digest).collect(Collectors.toSet());
    }
}
