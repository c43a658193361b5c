package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.tool.Digest;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What one source uses alone on a server: a name, or a range of numbers. The agent gets only digests of it. */
public final class Claim {
    /** A digest and a number together fit into a double, so each reader of JSON keeps them. */
    private static final int DIGITS = 13;

    /** The server of a claim, with the source's login. */
    public interface Server {
        /** Returns host and port, as the source spells them. */
        String address();

        /** Is equal for sources that can share a connection. */
        Object login();

        /** Changes nothing in the server. */
        Identity identify(ClassLoader classes) throws Exception;
    }

    /** Who a server says that it is. */
    public static final class Identity {
        private final String lasting;
        private final String process;
        private final Set<String> names;

        /**
         * @param lasting stays at a restart of the server. A copy of its files can have it too.
         * @param process is that of no other server, and can change at a restart
         * @param names are those that exist there
         */
        public Identity(String lasting, String process, Set<String> names) {
            this.lasting = lasting;
            this.process = process;
            this.names = names;
        }
    }

    /** The option of the connector that chooses it. */
    public final String option;

    final Server server;
    private final String name;
    private final long first;
    private final long count;

    String operator = "";

    /** Null: the server has not answered. */
    volatile Identity identity;

    private Claim(String option, Server server, String name, long first, long count) {
        this.option = option;
        this.server = server;
        this.name = name;
        this.first = first;
        this.count = count;
    }

    public static Claim ofName(String option, Server server, String name) {
        return new Claim(option, server, name, 0, 1);
    }

    public static Claim ofNumbers(String option, Server server, long first, long last) {
        return new Claim(option, server, "", first, last - first + 1);
    }

    /** Returns the name of the source's operator. */
    public String operator() {
        return operator;
    }

    /** Whether two sources of one job would use the same. */
    public boolean overlaps(Claim other) {
        boolean isSameServer = identity == null || other.identity == null
                ? server.address().equals(other.server.address())
                : identity.process.equals(other.identity.process);
        boolean shareNumbers = first < other.first + other.count && other.first < first + count;
        return isSameServer && option.equals(other.option) && name.equals(other.name) && shareNumbers;
    }

    /** Returns the fields of the agent's flink.Claim. Other jobs compare with them, so they must never change. */
    Map<String, Object> describe() {
        Map<String, Object> fields = new TreeMap<>(Map.of("option", option, "operator", operator, "count", count));
        fields.put("address", mark("address", server.address()));
        if (!name.isEmpty()) {
            fields.put("name", digest("name", name));
        }
        Identity known = identity;
        if (known != null) {
            fields.put("server", mark("server", known.lasting));
            fields.put("process", mark("process", known.process));
            fields.put("exists", known.names.contains(name));
        }
        return fields;
    }

    /** Numbers keep their distances, so ranges can be compared without being known. */
    private long mark(String kind, String place) {
        return digest(kind, place, option, name) + first;
    }

    private static long digest(Object... parts) {
        return Long.parseLong(Digest.of(parts).substring(0, DIGITS), 16);
    }
}
