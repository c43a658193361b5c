package dev.waterwheel.sql.script;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.configuration.Configuration;

/** The values of $(NAME). A shared Flink on a host has started before its job, so the agent's variables come in a file. */
public final class Variables {
    private Variables() {}

    public static Map<String, String> of(Configuration config, Start start) {
        Map<String, String> all = new HashMap<>(System.getenv());
        all.put("WATERWHEEL_TERM", Integer.toString(start.term));
        String file = config.getString("waterwheel.variables", "");
        if (file.isEmpty()) {
            return all;
        }
        try {
            for (String entry : Files.readString(Path.of(file)).split("\0")) {
                String[] parts = entry.split("=", 2);
                all.put(parts[0], parts[1]);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return all;
    }
}
