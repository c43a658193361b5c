package dev.waterwheel.launcher;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.configuration.ConfigUtils;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;

/** The program's code: its jar, its libraries, its connectors, and the other jars of usrlib behind them. */
final class UserCode {
    /** Names the directory of further jars. The same path holds the same files for TaskManagers. */
    static final String USRLIB = "WATERWHEEL_USRLIB";

    /** Names the directory of the job's files. It is not set for a job without files. */
    static final String FILES = "WATERWHEEL_FILES";

    private UserCode() {}

    /** Opens the program with a class loader of its own, and has the TaskManagers load the same code. */
    static PackagedProgram program(Configuration config, String entryClass, String[] args) throws Exception {
        Jars named = new Jars(config);
        Path jar = named.program != null ? named.program : Path.of(new URL(config.get(PipelineOptions.JARS).get(0)).toURI());
        List<URL> libraries = urls(named.libraries);
        libraries.addAll(urls(named.connectors));
        List<URL> beside = new ArrayList<>(ConfigUtils.decodeListFromConfig(config, PipelineOptions.CLASSPATHS, URL::new));
        String usrlib = System.getenv(USRLIB);
        if (usrlib != null && !usrlib.isEmpty()) {
            beside.addAll(jars(Path.of(usrlib)));
        }
        if (entryClass.equals(Python.class.getName())) {
            beside.add(PyFlink.jar(config, Python.files()));
        }
        List<URL> all = new ArrayList<>(libraries);
        all.addAll(beside);
        if (!libraries.isEmpty()) {
            List<URL> searched = urls(List.of(jar));
            searched.addAll(all);
            List<URL> aliases = urls(KafkaLogins.aliases(searched));
            libraries.addAll(aliases);
            all.addAll(aliases);
        }
        PackagedProgram program = PackagedProgram.newBuilder()
                .setJarFile(jar.toFile())
                .setEntryPointClassName(entryClass.isEmpty() ? null : entryClass)
                .setConfiguration(config)
                .setUserClassPaths(all)
                .setArguments(withFiles(args))
                .build();
        if (!libraries.isEmpty()) {
            Hadoop.connect(program.getUserCodeClassLoader());
        }
        if (named.readInPlace) { // to copy large jars would prolong the outage of each edit
            encode(config, program.getJobJarAndDependencies(), all);
            return program;
        }
        // The TaskManagers get copies of these jars, and have files of their own for the others.
        libraries.addAll(0, program.getJobJarAndDependencies());
        encode(config, libraries, beside);
        return program;
    }

    /** Arguments refer to the directory of the job's files as Java options do. */
    private static String[] withFiles(String[] args) {
        String files = System.getenv(FILES);
        return files == null
                ? args
                : Stream.of(args).map(arg -> arg.replace("$(" + FILES + ")", files)).toArray(String[]::new);
    }

    private static void encode(Configuration config, Collection<URL> jars, Collection<URL> classPaths) {
        ConfigUtils.encodeCollectionToConfig(config, PipelineOptions.JARS, jars, URL::toString);
        ConfigUtils.encodeCollectionToConfig(config, PipelineOptions.CLASSPATHS, classPaths, URL::toString);
    }

    /** All jars at any depth, in the order of their paths. The program's own may be among them, as in application mode. */
    private static List<URL> jars(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        List<Path> found;
        try (Stream<Path> all = Files.walk(directory)) {
            found = all.filter(path -> path.toString().endsWith(".jar") && Files.isRegularFile(path)).sorted().collect(Collectors.toList());
        }
        return urls(found);
    }

    private static List<URL> urls(List<Path> paths) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path path : paths) {
            urls.add(path.toUri().toURL());
        }
        return urls;
    }
}
