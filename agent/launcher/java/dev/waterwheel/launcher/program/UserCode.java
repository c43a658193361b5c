package dev.waterwheel.launcher.program;

import static dev.waterwheel.launcher.jars.Derived.urls;

import dev.waterwheel.launcher.connectors.Connector;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.jars.Derived;
import dev.waterwheel.launcher.jars.Jars;
import dev.waterwheel.launcher.patch.Patches;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.api.dag.Pipeline;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.client.program.PackagedProgramUtils;
import org.apache.flink.client.program.ProgramInvocationException;
import org.apache.flink.configuration.ConfigUtils;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;

/** The program's code: its jar, its libraries, its connectors, and the other jars of usrlib behind them. */
public final class UserCode {
    /** Names the directory of further jars. The same path holds the same files for TaskManagers. */
    static final String USRLIB = "WATERWHEEL_USRLIB";

    /** Names the directory of the job's files. It is not set for a job without files. */
    public static final String FILES = "WATERWHEEL_FILES";

    /** Is "true" in the configuration of a program that is being checked. */
    public static final String IS_CHECKED = "waterwheel.check";

    private static final String PYTHON = "dev.waterwheel.launcher.Python";

    private UserCode() {}

    /** Runs main() up to its first execute(), and starts nothing. */
    public static Pipeline build(PackagedProgram program, Configuration config, int parallelism, boolean hidesOutput) throws Exception {
        Pipeline[] pipeline = new Pipeline[1];
        Exit.guard(() -> pipeline[0] = PackagedProgramUtils.getPipelineFromProgram(program, config, parallelism, hidesOutput));
        if (pipeline[0] == null) {
            throw new ProgramInvocationException("The program contains no execute() calls: it called System.exit(0) before.");
        }
        return pipeline[0];
    }

    /** The command is the entry class, followed by the arguments. */
    public static PackagedProgram open(Configuration config, String[] command) throws Exception {
        return program(config, command[0], Arrays.copyOfRange(command, 1, command.length));
    }

    /** Opens the program with a class loader of its own, and has the TaskManagers load the same code. */
    public static PackagedProgram program(Configuration config, String entryClass, String[] args) throws Exception {
        Jars named = new Jars(config);
        Path jar = named.program != null ? named.program : Path.of(new URL(config.get(PipelineOptions.JARS).get(0)).toURI());
        List<URL> beside = new ArrayList<>(ConfigUtils.decodeListFromConfig(config, PipelineOptions.CLASSPATHS, URL::new));
        String usrlib = System.getenv(USRLIB);
        if (usrlib != null && !usrlib.isEmpty()) {
            beside.addAll(jars(Path.of(usrlib)));
        }
        if (entryClass.equals(PYTHON)) {
            beside.add(PyFlink.jar(config, Path.of(System.getenv(FILES))));
        }
        ApplicationProperties amazon = new ApplicationProperties(System.getenv(FILES));
        List<URL> libraries = urls(amazon.redirect(named.libraries));
        libraries.addAll(urls(named.connectors));
        String main = entryClass;
        BootJar boot = BootJar.find(Derived.files(joined(urls(List.of(jar)), libraries, beside)), entryClass);
        if (boot != null) {
            jar = boot.classes;
            main = boot.entryClass;
            libraries.addAll(0, urls(amazon.redirect(boot.libraries)));
        }
        if (!libraries.isEmpty()) {
            List<URL> searched = joined(urls(List.of(jar)), libraries, beside);
            for (Connector connector : Connectors.ALL) {
                libraries = connector.fitLibraries(libraries, named.libraries, searched);
            }
        }
        jar = amazon.redirect(Planners.hide(jar));
        try (Patches patches = new Patches(Derived.files(joined(urls(List.of(jar)), libraries, beside)))) {
            Connectors.ALL.forEach(connector -> connector.correctClasses(patches));
            libraries = joined(urls(patches.writeLibraries(jar)), libraries);
            jar = patches.writeProgram(jar);
        }
        List<URL> all = joined(libraries, beside);
        PackagedProgram program = PackagedProgram.newBuilder()
                .setJarFile(jar.toFile())
                .setEntryPointClassName(main.isEmpty() ? null : main)
                .setConfiguration(config)
                .setUserClassPaths(Planners.hide(all))
                .setArguments(FilledFiles.arguments(config, entryClass, args))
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

    @SafeVarargs
    private static List<URL> joined(List<URL>... parts) {
        List<URL> all = new ArrayList<>();
        for (List<URL> part : parts) {
            all.addAll(part);
        }
        return all;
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
}
