package dev.waterwheel.internals;

import java.util.ArrayList;
import java.util.List;

/** The classes that have a member on this version of Flink. Each declaration begins with them. */
final class Owners {
    /** Where the classes are, which decides when they must exist. */
    enum Origin {
        /** In each Flink. */
        FLINK,
        /** In the class loader of Flink's RPC system. */
        RPC,
        /** In each Flink that runs SQL: in the Table API, or in the class loader of the planner. */
        TABLE,
        /** In a jar that a job may do without. If a class exists, it must have the member. */
        LIBRARY
    }

    final Origin origin;
    final List<String> names;

    private Owners(Origin origin, List<String> names) {
        this.origin = origin;
        this.names = names;
    }

    static Owners flink(String... names) {
        return new Owners(Origin.FLINK, List.of(names));
    }

    static Owners rpc(String... names) {
        return new Owners(Origin.RPC, List.of(names));
    }

    static Owners table(String... names) {
        return new Owners(Origin.TABLE, List.of(names));
    }

    static Owners library(String... names) {
        return new Owners(Origin.LIBRARY, List.of(names));
    }

    /** Adds classes that have the member from a version of Flink on, or in the connectors for those versions. */
    Owners since(String version, String... more) {
        return FlinkVersion.isAtLeast(version) ? and(more) : this;
    }

    /** Adds classes that have the member only in earlier versions. */
    Owners before(String version, String... more) {
        return FlinkVersion.isAtLeast(version) ? this : and(more);
    }

    Owners and(String... more) {
        List<String> all = new ArrayList<>(names);
        all.addAll(List.of(more));
        return new Owners(origin, all);
    }

    DeclaredField field(String name, Feature feature) {
        return new DeclaredField(this, name, feature);
    }

    /**
     * A signature is a name with the simple names of its parameters' types, such as "cancelJob(JobID, Duration)". A constructor
     * has the name "new". A name alone stands for any parameters. Signatures that differ between builds are joined by " | ".
     */
    DeclaredMethod method(String signatures, Feature feature) {
        return new DeclaredMethod(this, signatures, feature);
    }
}
