package dev.waterwheel.sql.connectors;

import java.util.Map;

/** What is known of the formats, as patterns of their names. */
public final class Formats {
    /** These find a column by its name. */
    public static final String BY_NAME =
            "((debezium|canal|maxwell|ogg)-)?json|parquet|protobuf|(debezium-)?avro-confluent";

    /** These read one column after another. */
    public static final String IN_ORDER = "csv|avro";

    /** Flink brings these, and their records are text. */
    public static final String OF_TEXT = "csv|raw|((debezium|canal|maxwell|ogg)-)?json";

    public static final String OF_CHANGES = "(debezium|canal|maxwell|ogg|changelog)-.*";
    public static final String APPENDING_MESSAGES = "json|csv|raw|avro|avro-confluent|protobuf";
    public static final String APPENDING = APPENDING_MESSAGES + "|parquet|orc";

    /** These have the {@link Trait} of the same name. */
    public static final String COPIES_ROWS = OF_TEXT + "|avro|avro-confluent";

    public static final String BLIND_TO_WATERMARKS = "parquet|orc|protobuf";

    private Formats() {}

    public static String nameIn(Map<String, String> options) {
        return options.getOrDefault("value.format", options.getOrDefault("format", ""));
    }
}
