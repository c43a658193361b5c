package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.KafkaMembers.ACTIVE_PRODUCERS;
import static dev.waterwheel.internals.KafkaMembers.COORDINATOR_EPOCH;
import static dev.waterwheel.internals.KafkaMembers.OPEN_TRANSACTION;

import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The producers that a partition remembers, by default for a day. They tell what deleted offsets can have held. A source saves the
 * offset after its last record, so it never passes the markers that end transactions.
 */
final class Producers {
    static final Producers NOT_KNOWN = new Producers(0, 0);

    /** On Redpanda, the beginning of a transaction takes an offset too. So the end of one and the beginning of the next can follow a record. */
    private static final int MARKERS_WITHOUT_EPOCH = 2;

    private final int all;

    /** Whose last entry in the partition is a marker. */
    private final int ended;

    /** Kafka gives a producer the epoch of a coordinator with its first marker, and Redpanda never does. */
    private final boolean areMarkersKnown;

    Producers(int all, int ended) {
        this(all, ended, true);
    }

    private Producers(int all, int ended, boolean areMarkersKnown) {
        this.all = all;
        this.ended = ended;
        this.areMarkersKnown = areMarkersKnown;
    }

    /** Takes Kafka's PartitionProducerState. */
    static Producers of(Object described) {
        List<?> all = ACTIVE_PRODUCERS.call(described);
        int ended = (int) all.stream().filter(Producers::hasEnded).count();
        return new Producers(all.size(), ended, all.stream().anyMatch(Producers::hasCoordinator));
    }

    private static boolean hasCoordinator(Object producer) {
        return COORDINATOR_EPOCH.<OptionalInt>call(producer).isPresent();
    }

    private static boolean hasEnded(Object producer) {
        return hasCoordinator(producer)
                && OPEN_TRANSACTION.<OptionalLong>call(producer).isEmpty();
    }

    /** Whether the last offset of the partition is a marker. */
    boolean haveAllEnded() {
        return all > 0 && ended == all;
    }

    /** How many markers can follow a record. */
    int mostMarkers() {
        if (all == 0) {
            return 1;
        }
        return areMarkersKnown ? ended : MARKERS_WITHOUT_EPOCH * all;
    }
}
