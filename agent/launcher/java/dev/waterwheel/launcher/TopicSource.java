package dev.waterwheel.launcher;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.runtime.checkpoint.OperatorState;

/** Flink's source for Kafka. It asks with the source's own login and client library, and reads only metadata. */
final class TopicSource extends AskedSource {
    private static final String PLAIN = "org.apache.kafka.";
    private static final String SHADED = "org.apache.flink.kafka.shaded." + PLAIN;
    /** Keeps the loading of Kafka's classes out of the job's outage. */
    private static final Duration AFTER_THE_START = Duration.ofSeconds(3);

    private final Properties client = new Properties();
    private final Set<String> topics = new ConcurrentSkipListSet<>();
    private final String library;
    /** Without its position, the source continues at the end of a partition. */
    private final boolean jumpsToEnd;

    TopicSource(Object source) {
        client.putAll((Properties) Fields.get(source, "props"));
        client.put("request.timeout.ms", Long.toString(PATIENCE.toMillis()));
        client.put("default.api.timeout.ms", Long.toString(PATIENCE.toMillis()));
        jumpsToEnd = "latest".equalsIgnoreCase(client.getProperty("auto.offset.reset", "latest"));
        Object named = Fields.get(Fields.get(source, "subscriber"), "topics");
        if (named instanceof Collection) {
            ((Collection<?>) named).forEach(topic -> topics.add(topic.toString()));
        }
        String shadedAdmin = SHADED.replace('.', '/') + "clients/admin/Admin.class";
        library = source.getClass().getClassLoader().getResource(shadedAdmin) != null ? SHADED : PLAIN;
    }

    static boolean fits(Object part) {
        return part.getClass().getName().equals("org.apache.flink.connector.kafka.source.KafkaSource");
    }

    @Override
    boolean isAskedFirst() {
        return false;
    }

    @Override
    void ask(OperatorState saved, boolean isFirst, ClassLoader classes) throws Exception {
        Map<String, Map<Integer, Long>> positions = positions(elements(saved, "SourceReaderState"));
        topics.addAll(positions.keySet());
        if (!jumpsToEnd || positions.isEmpty()) { // otherwise the end is wanted as the source finds it
            Thread.sleep(AFTER_THE_START.toMillis());
        }
        Object admin = connect(classes);
        try {
            Gap gap = new Gap();
            for (Map.Entry<String, Map<Integer, Long>> topic : positions.entrySet()) {
                Set<Integer> partitions = topic.getValue().keySet();
                Map<Integer, Long> first = offsets(admin, topic.getKey(), partitions, "earliest", classes);
                Map<Integer, Long> end = offsets(admin, topic.getKey(), partitions, "latest", classes);
                topic.getValue()
                        .forEach((part, at) -> gap.add(topic.getKey(), part, at, first.get(part), end.get(part)));
            }
            if (!gap.topics.isEmpty()) {
                String cause = gap.deleted > 0 ? "Retention" : "ShorterTopic";
                tellGap(cause, String.join(", ", gap.topics), gap.positions, gap.deleted, jumpsToEnd ? gap.left : 0);
            }
            askRetention(admin, classes);
        } finally {
            call(admin, "close", Duration.ZERO);
        }
    }

    /** The sum of the end offsets of its partitions. It grows by one with each record that is written. */
    long end(ClassLoader classes) throws Exception {
        Object admin = connect(classes);
        try {
            long sum = 0;
            Object described = call(call(admin, "describeTopics", new ArrayList<>(topics)), "allTopicNames");
            for (Object topic : awaitFuture(described).values()) {
                int count = ((List<?>) call(topic, "partitions")).size();
                Set<Integer> partitions = IntStream.range(0, count).boxed().collect(Collectors.toSet());
                for (long end : offsets(admin, (String) call(topic, "name"), partitions, "latest", classes)
                        .values()) {
                    sum += end;
                }
            }
            return sum;
        } finally {
            call(admin, "close", Duration.ZERO);
        }
    }

    private Object connect(ClassLoader classes) throws ReflectiveOperationException {
        return call(classes.loadClass(library + "clients.admin.Admin"), "create", client);
    }

    /** What the partitions lack in which a saved position no longer exists. */
    static final class Gap {
        final Set<String> topics = new TreeSet<>();
        final List<String> positions = new ArrayList<>();
        long deleted;
        /** Records that these partitions still have. */
        long left;

        void add(String topic, int partition, long saved, long first, long end) {
            if (saved < first || saved > end) {
                topics.add(topic);
                positions.add(topic + "-" + partition + "@" + saved);
                deleted += Math.max(first - saved, 0);
                left += end - first;
            }
        }
    }

    /** The next offsets by topic and partition. A split that has read nothing yet may have a negative mark in its place. */
    static Map<String, Map<Integer, Long>> positions(List<ByteBuffer> splits) throws IOException {
        Map<String, Map<Integer, Long>> all = new TreeMap<>();
        for (ByteBuffer split : splits) {
            if (split.getInt() != 0 || split.getInt() != split.remaining()) {
                throw new IOException("the splits have a format that is not known");
            }
            byte[] topic = new byte[split.getShort()];
            int partition = split.get(topic).getInt();
            long offset = split.getLong();
            if (offset >= 0) {
                all.computeIfAbsent(new String(topic, StandardCharsets.UTF_8), name -> new TreeMap<>())
                        .put(partition, offset);
            }
        }
        return all;
    }

    private Map<Integer, Long> offsets(
            Object admin, String topic, Set<Integer> partitions, String which, ClassLoader classes) throws Exception {
        Constructor<?> partition =
                classes.loadClass(library + "common.TopicPartition").getConstructor(String.class, int.class);
        Object spec = call(classes.loadClass(library + "clients.admin.OffsetSpec"), which);
        Map<Object, Object> asked = new HashMap<>();
        for (int number : partitions) {
            asked.put(partition.newInstance(topic, number), spec);
        }
        Map<Integer, Long> all = new HashMap<>();
        for (Map.Entry<?, ?> one : await(call(admin, "listOffsets", asked)).entrySet()) {
            all.put((Integer) call(one.getKey(), "partition"), (Long) call(one.getValue(), "offset"));
        }
        return all;
    }

    /** Tells the topic that keeps its records for the shortest time. */
    private void askRetention(Object admin, ClassLoader classes) throws Exception {
        Class<?> kind = classes.loadClass(library + "common.config.ConfigResource$Type");
        Constructor<?> resource =
                classes.loadClass(library + "common.config.ConfigResource").getConstructor(kind, String.class);
        List<Object> asked = new ArrayList<>();
        for (String topic : topics) {
            asked.add(resource.newInstance(kind.getField("TOPIC").get(null), topic));
        }
        long shortest = Long.MAX_VALUE;
        for (Map.Entry<?, ?> topic :
                await(call(admin, "describeConfigs", asked)).entrySet()) {
            long retention = Long.parseLong(setting(topic.getValue(), "retention.ms"));
            boolean deletes = setting(topic.getValue(), "cleanup.policy").contains("delete") && retention > 0;
            if (deletes && retention < shortest) {
                shortest = retention;
                tell("retention", Map.of("topic", call(topic.getKey(), "name"), "millis", retention));
            }
        }
    }

    private static String setting(Object settings, String name) throws ReflectiveOperationException {
        return (String) call(call(settings, "get", name), "value");
    }

    private static Map<?, ?> await(Object result) throws Exception {
        return awaitFuture(call(result, "all"));
    }

    private static Map<?, ?> awaitFuture(Object future) throws Exception {
        return (Map<?, ?>) ((Future<?>) future).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** Calls a public method of an object, or a static one of a class. It has no argument or one. */
    private static Object call(Object owner, String name, Object... argument) throws ReflectiveOperationException {
        for (Method method : (owner instanceof Class ? (Class<?>) owner : owner.getClass()).getMethods()) {
            boolean fits = method.getName().equals(name) && method.getParameterCount() == argument.length;
            if (fits && (argument.length == 0 || method.getParameterTypes()[0].isInstance(argument[0]))) {
                return method.invoke(owner, argument);
            }
        }
        throw new NoSuchMethodException(name);
    }
}
