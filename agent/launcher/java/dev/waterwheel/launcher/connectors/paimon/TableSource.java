package dev.waterwheel.launcher.connectors.paimon;

import static dev.waterwheel.internals.ConnectorMembers.TABLE_OPTIONS;

import dev.waterwheel.launcher.connectors.AskedSource;
import dev.waterwheel.launcher.connectors.Restore;
import dev.waterwheel.launcher.connectors.Unknown;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.util.TimeUtils;

/** A source that follows the snapshots of a table. It asks no storage: Paimon itself fails a job whose snapshot has expired. */
final class TableSource extends AskedSource {
    TableSource(Object part) {
        try {
            tell("retention", describeRetention(TABLE_OPTIONS.get(part)));
        } catch (IllegalArgumentException e) {
            logSilence(e);
            tellUnknown(Unknown.NO_RETENTION, true);
        }
    }

    /** It is empty for a consumer, whose unread snapshots Paimon keeps. A changelog that lasts longer serves the source too. */
    static Map<String, Object> describeRetention(Map<String, String> options) {
        if (options.containsKey("consumer-id")) {
            return Map.of();
        }
        String time = findLimit(options, "time-retained", "1 h");
        String most = findLimit(options, "num-retained.max", "0");
        String path = options.getOrDefault("path", "of Paimon");
        return Map.of(
                "table", path.substring(path.lastIndexOf('/') + 1),
                "millis", TimeUtils.parseDuration(time).toMillis(),
                "most", Integer.parseInt(most.trim()));
    }

    private static String findLimit(Map<String, String> options, String name, String usual) {
        return options.getOrDefault("changelog." + name, options.getOrDefault("snapshot." + name, usual));
    }

    @Override
    public void ask(Restore restore, ClassLoader classes) {}

    @Override
    public Object positionIn(OperatorState state) {
        return null;
    }
}
