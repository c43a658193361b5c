package dev.waterwheel.launcher.program;

import static dev.waterwheel.internals.FlinkMembers.DEFINE_CLASS;

import dev.waterwheel.internals.Classes;
import java.io.IOException;
import java.io.InputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets connectors use a Hadoop that is among the program's jars. Iceberg reads Hadoop's configuration through a class of Flink,
 * which sees only a Hadoop in Flink's lib. So the program's class loader gets its own copy of that class.
 */
final class Hadoop {
    private static final Logger LOG = LoggerFactory.getLogger(Hadoop.class);
    private static final String UTILS = "org.apache.flink.runtime.util.HadoopUtils";

    private Hadoop() {}

    static void connect(ClassLoader program) {
        ClassLoader flink = Hadoop.class.getClassLoader();
        try (InputStream in = flink.getResourceAsStream(UTILS.replace('.', '/') + ".class")) {
            ClassLoader owner = Classes.named("org.apache.hadoop.conf.Configuration", program).getClassLoader();
            if (in != null && owner != flink) {
                byte[] code = in.readAllBytes();
                DEFINE_CLASS.call(owner, UTILS, code, 0, code.length);
            }
        } catch (ClassNotFoundException e) {
            // the program has no Hadoop
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.warn("Flink's own classes cannot use the Hadoop of the program", e);
        }
    }
}
