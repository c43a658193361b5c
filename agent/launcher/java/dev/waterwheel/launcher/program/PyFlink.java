package dev.waterwheel.launcher.program;

import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.util.EnvironmentInformation;

/** Finds the Python of a job, and the part of Flink that runs programs in it. */
final class PyFlink {
    private static final String EXECUTABLE = "python.executable";
    private static final String CLIENT_EXECUTABLE = "python.client.executable";
    private static final String PATH = "python.pythonpath";
    private static final String DEFAULT = "python3";
    private static final int PATIENCE_S = 120;

    private static final String PROBE = "import os, pyflink\n"
            + "from pyflink.version import __version__\n"
            + "print('pyflink', __version__, os.path.dirname(pyflink.__file__))";

    private PyFlink() {}

    /**
     * The jar that a program in Python needs on its class path. Has Flink start the same Python for the program and for its
     * functions, unless the job names two, and both find the modules of the job's files.
     */
    static URL jar(Configuration config, Path files) throws IOException, InterruptedException {
        String functions = config.getString(EXECUTABLE, "");
        String client = config.getString(CLIENT_EXECUTABLE, functions.isEmpty() ? DEFAULT : functions);
        config.setString(CLIENT_EXECUTABLE, client);
        config.setString(EXECUTABLE, functions.isEmpty() ? client : functions);
        String path = config.getString(PATH, "");
        config.setString(PATH, path.isEmpty() ? files.toString() : files + ":" + path);
        Path installed = installed(client);
        String distribution = System.getenv("FLINK_OPT_DIR");
        for (Path directory : distribution == null ? List.of(installed) : List.of(Path.of(distribution), installed)) {
            if (Files.isDirectory(directory)) {
                try (Stream<Path> all = Files.list(directory)) {
                    List<Path> jars = all.filter(file -> file.getFileName().toString().matches("flink-python.*\\.jar"))
                            .collect(Collectors.toList());
                    if (!jars.isEmpty()) {
                        return jars.get(0).toUri().toURL();
                    }
                }
            }
        }
        throw new PythonMissing("PyFlink of " + client + " is incomplete: " + installed + " has no flink-python.jar. " + install(client));
    }

    /** Where the package has its jars. */
    private static Path installed(String python) throws IOException, InterruptedException {
        Process process;
        try {
            process = new ProcessBuilder(python, "-c", PROBE).redirectErrorStream(true).start();
        } catch (IOException e) {
            throw new PythonMissing("There is no Python at " + python + " where the job runs. " + name());
        }
        process.getOutputStream().close();
        if (!process.waitFor(PATIENCE_S, TimeUnit.SECONDS)) { // it prints less than a pipe holds
            process.destroyForcibly();
            throw new IOException(python + " did not import PyFlink within " + PATIENCE_S + " seconds");
        }
        String[] lines = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim().split("\n");
        String last = lines[lines.length - 1];
        String[] found = last.split(" ", 3);
        if (!found[0].equals("pyflink") || found.length < 3) {
            throw new PythonMissing(last.contains("No module named 'pyflink'")
                    ? python + " has no PyFlink. " + install(python)
                    : "PyFlink of " + python + " does not work: " + last);
        }
        if (!minor(found[1]).equals(minor(EnvironmentInformation.getVersion()))) {
            throw new PythonMissing(python + " has PyFlink " + found[1] + ", and the job runs on Flink "
                    + EnvironmentInformation.getVersion() + ". " + install(python));
        }
        return Path.of(found[2], "opt");
    }

    private static String minor(String version) {
        return version.replaceFirst("^(\\d+\\.\\d+).*", "$1");
    }

    private static String install(String python) {
        return "Run `" + python + " -m pip install apache-flink==" + EnvironmentInformation.getVersion() + "` there, or n" + name().substring(1);
    }

    private static String name() {
        return "Name a Python that has PyFlink " + minor(EnvironmentInformation.getVersion()) + " in " + EXECUTABLE + " of spec.flinkConfiguration";
    }
}
