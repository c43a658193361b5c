package dev.waterwheel.launcher.cluster;

import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ArrayNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ObjectNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves our links for a program: in its check, or else after its start. So no start waits for that. */
public final class ProgramFit {
    private static final Logger LOG = LoggerFactory.getLogger(ProgramFit.class);

    /** Is set in the check of a version that has run here, while its job is down. */
    private static final String RETURNS = "waterwheel.check-of-return";

    /** A shared Flink outlives its jobs. */
    private static final int MOST_JOBS = 256;

    private static final Map<JobID, List<URL>> CLASS_PATHS = Collections.synchronizedMap(new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<JobID, List<URL>> eldest) {
            return size() > MOST_JOBS;
        }
    });

    private static List<URL> lastClassPath;
    private static Fit last;

    private ProgramFit() {}

    /** Throws if the start needs a broken link, unless no job would be saved by that. Returns lines for the check's report. */
    public static List<String> check(Configuration config, ClassLoader program) throws IOException {
        Fit fit = resolve(classPathOf(program));
        if (!config.containsKey(RETURNS)) {
            fit.requireStart();
        }
        return fit.report();
    }

    /** Puts such lines first in the answer of a check, since the agent cuts a long report. */
    public static String withReport(String answer, List<String> lines) throws IOException {
        if (lines.isEmpty()) {
            return answer;
        }
        ObjectNode whole = (ObjectNode) Answer.JSON.readTree(answer);
        ArrayNode all = Answer.JSON.valueToTree(lines);
        whole.path("statements").forEach(all::add);
        return whole.set("statements", all).toString();
    }

    public static void noteStart(JobID job, ClassLoader program) {
        CLASS_PATHS.put(job, classPathOf(program));
    }

    /** Of a job that high availability has brought back, only Flink's own part is known. */
    public static synchronized List<String> featuresOff(JobID job) {
        List<URL> classPath = CLASS_PATHS.getOrDefault(job, List.of());
        try {
            return (classPath.equals(lastClassPath) ? last : resolve(classPath)).featuresOff();
        } catch (IOException | RuntimeException e) {
            LOG.warn("The links to this Flink cannot be resolved, so each check will fail", e);
            return List.of(Feature.START.id);
        }
    }

    private static synchronized Fit resolve(List<URL> classPath) throws IOException {
        long began = System.nanoTime();
        last = Fit.of(classPath);
        lastClassPath = classPath;
        LOG.info("Resolved the links to Flink in {} ms. Broken: {}", (System.nanoTime() - began) / 1_000_000, last);
        return last;
    }

    public static List<URL> classPathOf(ClassLoader program) {
        return program instanceof URLClassLoader ? List.of(((URLClassLoader) program).getURLs()) : List.of();
    }
}
