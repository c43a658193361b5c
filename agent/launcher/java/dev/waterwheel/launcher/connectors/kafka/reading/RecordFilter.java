package dev.waterwheel.launcher.connectors.kafka.reading;

import static dev.waterwheel.internals.ConnectorMembers.DESERIALIZE;
import static dev.waterwheel.internals.ConnectorMembers.RECORD_FORMAT;
import static dev.waterwheel.internals.KafkaMembers.RECORD_OFFSET;
import static dev.waterwheel.internals.KafkaMembers.RECORD_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.RECORD_TOPIC;

import dev.waterwheel.launcher.input.Records;
import dev.waterwheel.launcher.jars.Jars;
import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.flink.configuration.Configuration;
import org.slf4j.LoggerFactory;

/** Stands before the deserializer of a Kafka source. It leaves skipped records out, and notes where the offsets jump. */
public final class RecordFilter implements InvocationHandler, Serializable {
    private static final long serialVersionUID = 1;

    /** How many skipped records a task logs. */
    private static final int MOST_LOGGED = 100;

    @SuppressWarnings("serial") // each deserializer is serializable
    private final Object format;

    private final Records skips;

    /** Null: jumps are not noted. */
    private final JumpNotes jumps;

    private transient Function<Object, String> topicOf;
    private transient Function<Object, Integer> partitionOf;
    private transient Function<Object, Long> offsetOf;
    private transient Map<String, Map<Integer, Cursor>> cursors;
    private transient long skipped;

    /** How far the task has come in one partition. */
    private static final class Cursor {
        long next = -1;

        /** No record before this offset is skipped, so most records need no search. */
        long nextSkip;
    }

    private RecordFilter(Object format, Records skips, JumpNotes jumps) {
        this.format = format;
        this.skips = skips;
        this.jumps = jumps;
    }

    public static void attach(
            Object source, Records skips, JumpNotes jumps, Configuration config, ClassLoader classes) {
        Jars.addLauncher(config);
        RecordFilter filter = new RecordFilter(RECORD_FORMAT.get(source), skips, jumps);
        RECORD_FORMAT.set(
                source, Proxy.newProxyInstance(classes, new Class<?>[] {DESERIALIZE.ownerIn(classes)}, filter));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
        if (method.getName().equals(DESERIALIZE.name) && !admit(args[0])) {
            return null;
        }
        try {
            return method.invoke(format, args);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private boolean admit(Object record) {
        if (cursors == null) {
            cursors = new HashMap<>();
            topicOf = RECORD_TOPIC.getterIn(record.getClass());
            partitionOf = RECORD_PARTITION.getterIn(record.getClass());
            offsetOf = RECORD_OFFSET.getterIn(record.getClass());
        }
        String topic = topicOf.apply(record);
        int partition = partitionOf.apply(record);
        long offset = offsetOf.apply(record);
        Cursor cursor =
                cursors.computeIfAbsent(topic, any -> new HashMap<>()).computeIfAbsent(partition, any -> new Cursor());
        if (jumps != null && cursor.next >= 0 && offset > cursor.next) {
            jumps.note(Records.keyOf(topic, partition), cursor.next, offset);
        }
        if (offset > cursor.nextSkip || cursor.next < 0) {
            cursor.nextSkip = skips.findNext(Records.keyOf(topic, partition), offset);
        }
        cursor.next = offset + 1;
        if (offset == cursor.nextSkip && ++skipped <= MOST_LOGGED) {
            LoggerFactory.getLogger(RecordFilter.class)
                    .warn(
                            "Record {}:{}:{} is skipped, as requested{}",
                            topic,
                            partition,
                            offset,
                            skipped == MOST_LOGGED ? ". Further ones are not logged" : "");
        }
        return offset != cursor.nextSkip;
    }
}
