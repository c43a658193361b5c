package dev.waterwheel.launcher.warmup;

import static dev.waterwheel.internals.GraphMembers.COMPILE;
import static dev.waterwheel.internals.GraphMembers.GENERATED_NAME;
import static dev.waterwheel.internals.GraphMembers.GENERATED_SPLIT_CODE;

import dev.waterwheel.internals.Classes;
import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassReader;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The code that a job is likely to need at its start. To load it initializes no class of the user, since an initializer can do
 * anything.
 */
public final class NeededCode implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(NeededCode.class);

    private static final int MOST_CLASSES = 3_000;

    /** A JobManager runs only the coordinators of sources and sinks. */
    private static final int MOST_FOR_JOB_MANAGER = 600;

    private static final int CONSTANT_CLASS = 7;

    /** Java and the core of Flink, of which the warm-up job has loaded what a job needs. */
    private static final Pattern NOT_FOLLOWED =
            Pattern.compile("(\\[|(java|javax|jdk|sun|com\\.sun|scala|org\\.slf4j|dev\\.waterwheel\\.sql)\\."
                    + "|org\\.apache\\.flink\\.(runtime|client|configuration|util|core|shaded"
                    + "|table\\.(api|planner|catalog|expressions|operations|factories)"
                    + "|streaming\\.api\\.(environment|graph|datastream|transformations))\\.).*");

    /** Those of the graph come first, then those that they refer to, and so on. */
    private final LinkedHashSet<String> classes = new LinkedHashSet<>();

    /** What the planner of SQL has generated: the name of each class, by its source. */
    private final LinkedHashMap<String, String> generated = new LinkedHashMap<>();

    /** Empty: not known. */
    public String stateBackend = "";

    /** Never fails: a check must not depend on it. */
    public static NeededCode of(StreamGraph graph) {
        NeededCode code = new NeededCode();
        try {
            code.stateBackend = graph.getJobConfiguration().getString("state.backend.type", "");
            for (StreamNode node : graph.getStreamNodes()) {
                Fields.all(node.getOperatorFactory()).forEach(code::addPart);
            }
            Fields.all(graph).forEach(code::addPart); // partitioners and serializers
        } catch (RuntimeException | LinkageError e) {
            LOG.info("Only a part of the job's classes is known to the warm-up", e);
        }
        return code;
    }

    private void addPart(Object part) {
        String name = part.getClass().getName();
        if (!part.getClass().isSynthetic() && !NOT_FOLLOWED.matcher(name).matches()) {
            classes.add(name);
        }
        Object source = GENERATED_SPLIT_CODE.isExpectedIn(part) ? GENERATED_SPLIT_CODE.get(part) : null;
        if (source != null && !source.equals("")) {
            generated.put((String) source, GENERATED_NAME.get(part));
        }
    }

    /** Adds the entry class, and the classes that all these refer to. It only reads their files. */
    public NeededCode withReferences(String entryClass, ClassLoader files) {
        NeededCode all = new NeededCode();
        all.stateBackend = stateBackend;
        all.generated.putAll(generated);
        all.classes.addAll(classes);
        if (!NOT_FOLLOWED.matcher(entryClass).matches()) {
            all.classes.add(entryClass);
        }
        List<String> found = new ArrayList<>(all.classes);
        for (int next = 0; next < found.size() && found.size() < MOST_CLASSES; next++) {
            for (String name : referencesOf(found.get(next), files)) {
                if (!NOT_FOLLOWED.matcher(name).matches() && all.classes.add(name)) {
                    found.add(name);
                }
            }
        }
        return all;
    }

    private static List<String> referencesOf(String name, ClassLoader files) {
        List<String> names = new ArrayList<>();
        try (InputStream in = files.getResourceAsStream(name.replace('.', '/') + ".class")) {
            ClassReader file = new ClassReader(in);
            char[] buffer = new char[file.getMaxStringLength()];
            for (int item = 1; item < file.getItemCount(); item++) {
                int offset = file.getItem(item);
                if (offset > 0 && file.readByte(offset - 1) == CONSTANT_CLASS) {
                    names.add(file.readUTF8(offset, buffer).replace('/', '.'));
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("The class {} cannot be read", name, e); // libraries refer to optional ones
        }
        return names;
    }

    void loadForJobManager(ClassLoader loader) {
        Connectors.ALL.forEach(connector -> connector.rehearse(classes, loader, false));
        link(loader, MOST_FOR_JOB_MANAGER);
    }

    void loadForTaskManager(ClassLoader loader) {
        generated.forEach((source, name) -> compile(loader, name, source));
        Connectors.ALL.forEach(connector -> connector.rehearse(classes, loader, true));
        if (classes.stream().anyMatch(name -> name.startsWith("org.apache.flink.formats.json."))) {
            rehearseJson();
        }
        link(loader, MOST_CLASSES);
    }

    /** The format uses the same library as the launcher. */
    private static void rehearseJson() {
        try {
            Answer.JSON.writeValueAsBytes(Answer.JSON.readTree(new byte[] {'[', '1', ']'}));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Flink keeps the result for some minutes, and does not initialize it. */
    private static void compile(ClassLoader loader, String name, String source) {
        try {
            COMPILE.call(COMPILE.ownerIn(loader), loader, name, source);
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("{} is compiled only at the start", name, e);
        }
    }

    private void link(ClassLoader loader, int most) {
        MemoryPoolMXBean metaspace = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Metaspace"))
                .findFirst()
                .orElse(null);
        int linked = 0;
        for (String name : classes) {
            boolean hasRoom = metaspace != null && !isGettingFull(metaspace);
            if (linked == most || !hasRoom || Thread.currentThread().isInterrupted()) {
                break;
            }
            linked++;
            try {
                Classes.link(name, loader);
            } catch (ClassNotFoundException | LinkageError | SecurityException e) {
                LOG.debug("The class {} cannot be loaded", name, e);
            }
        }
        LOG.info("Loaded {} classes ahead of the job", linked);
    }

    /** The job will not need all of these classes, so they must leave room for those that it does need. */
    private static boolean isGettingFull(MemoryPoolMXBean pool) {
        long max = pool.getUsage().getMax();
        return max > 0 && pool.getUsage().getUsed() > max / 4 * 3;
    }
}
