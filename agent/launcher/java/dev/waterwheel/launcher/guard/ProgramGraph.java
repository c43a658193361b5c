package dev.waterwheel.launcher.guard;

import dev.waterwheel.launcher.code.Traits;
import dev.waterwheel.launcher.connectors.NamedInputs;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.annotation.JsonInclude;

/** What a later run must know of a program to judge its state. {@link GraphStore} saves it as JSON, so names stay. */
public final class ProgramGraph {
    private static final Pattern AFTER_NAME = Pattern.compile("(?s)( \\(uid .*\\))?( #\\d+)?$");

    /** Such as 2.3. */
    public String flink = "";

    /** See {@link ProgramDigest}. */
    public String program = "";

    /** The options of the Table API that change what its state means. */
    public Map<String, String> settings = new TreeMap<>();

    public List<Operator> operators = new ArrayList<>();

    /** Whether both were built from the same code and input by the same Flink. */
    boolean isSameProgram(ProgramGraph other) {
        return program.equals(other.program) && flink.equals(other.flink) && settings.equals(other.settings);
    }

    /** Null: there is none. */
    public Operator operator(String id) {
        return operators.stream()
                .filter(operator -> operator.id.equals(id))
                .findFirst()
                .orElse(null);
    }

    /** What an operator's state is about. */
    enum Role {
        /** Positions in its input. */
        SOURCE,
        /** Output that is not committed yet. It stays right when the rows before the sink change. */
        SINK,
        OTHER
    }

    /** One operator. All texts but its label and its whereabouts are digests. */
    public static final class Operator {
        /** Under which Flink stores its state. */
        public String id = "";

        /** For people; unique in the graph. */
        public String label = "";

        /** For people: where its function is written, and what comes before it. Empty: not known. */
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        public String whereabouts = "";

        /** The program has given it a uid. Otherwise its id follows from its position in the graph. */
        public boolean named;

        /** The planner of the Table API made it. */
        public boolean table;

        /** The program gives its task a max parallelism of 1. Its state can have another one, see {@link KeyGroups}. */
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public boolean alone;

        public Role role = Role.OTHER;

        /** Of its class, or that of its connector. */
        public String kind = "";

        /** Of what it does itself: its part of a query, or its windows. */
        public String work = "";

        /** Of its work and that of all table operators before it. */
        public String lineage = "";

        /** Of the paths or topics that a source reads; empty: not known. */
        public String origin = "";

        /** Of each input that a source names; null: not known. */
        @JsonInclude(JsonInclude.Include.NON_NULL)
        public Set<String> inputs;

        /** Of the types or serializers of its state, as far as the graph shows them; empty: not known. */
        public String layout = "";

        /** The words in its own code; empty: it has none. See {@link Words}. */
        public Set<Integer> words = new TreeSet<>();

        /** The names of the states that it had when its program last changed. */
        public Set<String> inherited = new TreeSet<>();

        /** Those of them that the program before named, and this one does not. */
        public Set<String> abandoned = new TreeSet<>();

        /**
         * Of the run in which its state began, or was last kept against a refusal. It tells this state from an earlier one of the
         * same operator. Empty: the state began under a launcher that did not record that.
         */
        public String edition = "";

        /** Null: it is of the Table API, or its launcher did not record them. */
        public Traits traits;

        /** The other fields are known only of the program that is about to run, and are not saved. */
        String uidHash = "";

        boolean stateful;

        /** Its source or sink; null: it has none. */
        Object connector;

        /** Null: not known. */
        NamedInputs namedInputs;

        /** It finds its earlier commits by its id, so under another id it repeats the last one. */
        boolean commitsById;

        /** It may update or delete rows that it has sent. */
        boolean changesRows;

        /** All operators whose rows reach it. */
        final Set<Operator> upstream = new HashSet<>();

        /** Null: it is not keyed. */
        TypeSerializer<?> key;

        /** The serializers of the states that the graph declares, by their names. */
        Map<String, TypeSerializer<?>> declared = Map.of();

        private String name;

        /** Its label without uid and number. */
        String name() {
            if (name == null) {
                name = AFTER_NAME.matcher(label).replaceFirst("");
            }
            return name;
        }

        /** Its label, and where a person finds it if it has no uid. Several can have one name. */
        String describe() {
            return named || whereabouts.isEmpty() ? label : label + " (" + whereabouts + ")";
        }

        /** Whether the two agree in all that each launcher has saved, apart from ids and input. */
        boolean looksLike(Operator other) {
            return List.of(role, kind, work, name()).equals(List.of(other.role, other.kind, other.work, other.name()));
        }

        /** Whether its state holds rows or totals of a query, and so depends on what the query means. */
        boolean holdsRows() {
            return table && role == Role.OTHER;
        }

        /** A connector can name the sink of a table itself, which then looks like one of the DataStream API. */
        boolean mayBeOfTable() {
            return table || role == Role.SINK && upstream.stream().anyMatch(input -> input.table);
        }
    }
}
