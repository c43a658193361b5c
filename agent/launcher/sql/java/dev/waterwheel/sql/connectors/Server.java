package dev.waterwheel.sql.connectors;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Another system, with the login by which a table reaches it. */
public interface Server {
    /** Equal for tables that can share a connection. So a wrong password is tried once, and locks no account. */
    Object connection();

    /** Where it listens, without the login. */
    Set<String> addresses();

    /** Changes nothing in the system. It waits for no single answer longer than the timeout. */
    List<Finding> ask(List<UsedTable> tables, Duration timeout) throws InterruptedException;
}
