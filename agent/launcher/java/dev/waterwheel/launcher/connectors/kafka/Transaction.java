package dev.waterwheel.launcher.connectors.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/** One transaction of a Kafka sink. An id can be used again, but not with the same producer and epoch. */
final class Transaction {
    private static final String SIGNED = "by ";

    /** The same for all transactions of one task of a sink, in each run: their ids differ only in the last number. */
    final String fileName;

    /** Tells it from the others in its file. */
    final String line;

    /** Its id without the last number. */
    private final String stem;

    Transaction(String brokers, String id, long producer, short epoch) {
        int number = id.lastIndexOf('-') + 1;
        stem = id.substring(0, number);
        fileName = digest(brokers, stem);
        line = id.substring(number) + " " + producer + " " + epoch;
    }

    /** A line which says that an operator of a run has used this transaction's file. A snapshot has all that it follows from. */
    String signature(String run, String operator) {
        return SIGNED + digest(run, operator, stem);
    }

    static boolean isSignature(String line) {
        return line.startsWith(SIGNED);
    }

    private static String digest(String... parts) {
        return UUID.nameUUIDFromBytes(String.join("\n", parts).getBytes(UTF_8)).toString();
    }
}
