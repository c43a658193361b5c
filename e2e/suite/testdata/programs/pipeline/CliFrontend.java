package org.apache.flink.cdc.cli;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Has the name of Flink CDC's entry class, and reads what that reads: Flink's configuration below FLINK_HOME, and the pipeline
 * that its last argument names. It logs in to the source, and writes the name of its user to the sink's path.
 */
public class CliFrontend {
    public static void main(String[] args) throws Exception {
        YAMLMapper yaml = new YAMLMapper();
        yaml.readTree(new File(System.getenv("FLINK_HOME"), "conf/config.yaml")).required("parallelism.default");
        JsonNode pipeline = yaml.readTree(new File(args[args.length - 1]));
        JsonNode source = pipeline.get("source");
        Class.forName("org.postgresql.Driver");
        String out = pipeline.get("sink").get("path").asText();
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        try (var db = DriverManager.getConnection(source.get("url").asText(), source.get("username").asText(), source.get("password").asText())) {
            env.fromData(db.getMetaData().getUserName()).map(user -> Files.writeString(Path.of(out), user).toString()).print();
        }
        env.executeAsync();
    }
}
