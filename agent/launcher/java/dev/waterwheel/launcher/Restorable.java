package dev.waterwheel.launcher;

import static dev.waterwheel.internals.GraphMembers.OPERATOR_NAME;

import dev.waterwheel.launcher.state.OldKryo;
import dev.waterwheel.launcher.state.StateHeaders;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.state.metainfo.StateMetaInfoSnapshot;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.apache.flink.util.ExceptionUtils;
import org.slf4j.LoggerFactory;

/** Decides from the headers of an operator's state whether this Flink and this program can read it at all. */
public final class Restorable {
    private static final int PATIENCE_S = 10;
    private static final int LONGEST_CAUSE = 160;

    private Restorable() {}

    /**
     * Empty if nothing is known against restoring the state. Otherwise a reason that follows the operator's name and a comma.
     * It never throws. The runner of SQL calls this method by its name.
     */
    public static String whyNot(OperatorState state, ClassLoader classes) {
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
            StateHeaders headers = StateHeaders.await(StateHeaders.read(state, classes), deadline);
            return obstacle(headers, isFromFlink1(state))
                    .map(obstacle -> obstacle.reason)
                    .orElse("");
        } catch (RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(Restorable.class).warn("The headers of an operator's state were not judged", e);
            return "";
        }
    }

    /** Whether this is Flink 2, and Flink 1 wrote the state: only Flink 2 writes the names of operators. */
    public static boolean isFromFlink1(OperatorState state) {
        return !flink().startsWith("1.") && OPERATOR_NAME.ofAny(state) == null;
    }

    /** The version of this Flink, such as 2.3. */
    public static String flink() {
        return EnvironmentInformation.getVersion().replaceFirst("^(\\d+\\.\\d+).*", "$1");
    }

    /** The first certain obstacle, or else the first risk. */
    public static Optional<Obstacle> obstacle(StateHeaders headers, boolean fromFlink1) {
        if (headers.failure != null) {
            return Optional.of(unreadable(headers.failedState, headers.failure, fromFlink1));
        }
        Optional<Obstacle> found = headers.key == null ? Optional.empty() : judge("", List.of(headers.key), fromFlink1);
        for (StateMetaInfoSnapshot state : headers.states.values()) {
            Optional<Obstacle> next = judge(state.getName(), StateHeaders.serializers(state), fromFlink1);
            if (found.isEmpty() || !found.get().certain && next.isPresent() && next.get().certain) {
                found = next;
            }
        }
        return found;
    }

    private static Optional<Obstacle> judge(
            String state, List<TypeSerializerSnapshot<?>> serializers, boolean fromFlink1) {
        try {
            // A POJO's header is read even if the class of a field is gone. That shows only here.
            serializers.forEach(TypeSerializerSnapshot::restoreSerializer);
        } catch (RuntimeException | LinkageError e) {
            return Optional.of(unreadable(state, e, fromFlink1));
        }
        if (!fromFlink1) {
            return Optional.empty();
        }
        return OldKryo.unsafeType(serializers).map(type -> {
            boolean certain = OldKryo.hasOwnSerializerNow(type);
            String verb = certain ? "cannot read" : "may read wrongly";
            return new Obstacle(
                    whose(state, verb, true) + ": Flink 1 wrote its " + type.getName() + " with an older Kryo",
                    certain);
        });
    }

    private static Obstacle unreadable(String state, Throwable failure, boolean fromFlink1) {
        Throwable cause = ExceptionUtils.findThrowable(failure, ClassNotFoundException.class)
                .map(Throwable.class::cast)
                .orElse(failure);
        String text = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
        String why = cause instanceof ClassNotFoundException
                ? "the class " + text + " is gone"
                : text.substring(0, Math.min(text.length(), LONGEST_CAUSE));
        return new Obstacle(whose(state, "cannot read", fromFlink1) + ": " + why, true);
    }

    private static String whose(String state, String verb, boolean fromFlink1) {
        String what = state.isEmpty() ? "whose key" : "whose state " + state;
        return fromFlink1
                ? what + " Flink " + flink() + " " + verb + " after the upgrade"
                : what + " this program " + verb + " on Flink " + flink();
    }

    /** Why an operator's state should not be restored. */
    public static final class Obstacle {
        public final String reason;

        /** The restore would fail. Otherwise it may succeed, with right or wrong values. */
        public final boolean certain;

        Obstacle(String reason, boolean certain) {
            this.reason = reason;
            this.certain = certain;
        }
    }
}
