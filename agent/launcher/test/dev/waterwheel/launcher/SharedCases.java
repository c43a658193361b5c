package dev.waterwheel.launcher;

import dev.waterwheel.launcher.tool.Answer;
import java.io.File;
import java.io.IOException;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;

/** Reads the cases that tests in Go read too. */
public final class SharedCases {
    private SharedCases() {}

    public static Stream<JsonNode> of(String file, String list) throws IOException {
        JsonNode cases =
                Answer.JSON.readTree(new File("../../flink/testdata", file)).required(list);
        return StreamSupport.stream(cases.spliterator(), false);
    }
}
