package dev.waterwheel.sql.plan;

import java.util.List;
import java.util.Map;

/** Names the operators of Flink's planner by the part of a query that they carry out. No decision reads these names. */
public final class SqlWords {
    /** The first pattern that matches a label counts. */
    private static final List<Map.Entry<String, String>> NAMES = List.of(
            Map.entry(".*WindowAggregate", "the aggregation by windows"),
            Map.entry(".*OverAggregate", "the aggregation with OVER"),
            Map.entry(".*Aggregate", "the aggregation"),
            Map.entry("LookupJoin", "the lookup join"),
            Map.entry("TemporalJoin", "the join with FOR SYSTEM_TIME AS OF"),
            Map.entry(".*Join", "the join"),
            Map.entry(".*Deduplicate", "the deduplication with ROW_NUMBER"),
            Map.entry(".*Rank", "the top-N with ROW_NUMBER"),
            Map.entry(".*Limit", "the LIMIT"),
            Map.entry(".*Sort", "the ORDER BY"),
            Map.entry("Match", "the MATCH_RECOGNIZE"),
            Map.entry("ChangelogNormalize", "the copy of a source's rows by their primary key"),
            Map.entry(".*WindowTableFunction", "the window"),
            Map.entry("ProcessTableFunction|.*Correlate", "the table function"),
            Map.entry("WatermarkAssigner", "the WATERMARK"),
            Map.entry("MiniBatchAssigner", "the mini-batch"),
            Map.entry("Values", "the VALUES"),
            Map.entry(".*Calc", "the SELECT"));

    private SqlWords() {}

    /** Takes the label of an operator or a step. That of a source or a sink names its table already. */
    public static String of(String label) {
        if (label.startsWith("source ") || label.startsWith("sink ")) {
            return label;
        }
        return NAMES.stream()
                .filter(name -> label.matches(name.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("Flink's operator " + label);
    }
}
