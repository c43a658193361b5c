package dev.waterwheel.sql.connectors.diary;

import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.Reading;
import dev.waterwheel.sql.connectors.Server;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.UsedTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.connector.datagen.table.DataGenTableSourceFactory;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.factories.FactoryUtil;

/** A connector that only the tests have. It has 100 records, of which its option 'deleted' says how many are gone. */
public final class DiaryConnector extends NamedConnector implements SourceConnector {
    public DiaryConnector() {
        super("diary", "the diary", Trait.TWO_READERS);
    }

    /** Flink's side of it, which makes up rows. */
    public static final class Factory extends DataGenTableSourceFactory {
        @Override
        public String factoryIdentifier() {
            return "diary";
        }

        @Override
        public DynamicTableSource createDynamicTableSource(Context table) {
            return super.createDynamicTableSource(new FactoryUtil.DefaultDynamicTableContext(
                    table.getObjectIdentifier(),
                    table.getCatalogTable().copy(Map.of()),
                    Map.of(),
                    table.getConfiguration(),
                    table.getClassLoader(),
                    table.isTemporary()));
        }
    }

    @Override
    public Map<OptionRole, String> describeOptions() {
        return Map.of(OptionRole.LOGIN_OR_SPEED, "pages-at-once");
    }

    @Override
    public Server findServer(Map<String, String> options) {
        return new Server() {
            @Override
            public Object connection() {
                return "shelf";
            }

            @Override
            public Set<String> addresses() {
                return Set.of("shelf");
            }

            @Override
            public List<Finding> ask(List<UsedTable> tables, Duration timeout) {
                return List.of(
                        options.containsKey("locked")
                                ? Finding.refused(tables.get(0), "'locked'", "the diary is locked")
                                : Finding.passed(tables.get(0), "the diary is open"));
            }
        };
    }

    @Override
    public Past askPast(Reading reading) {
        Past past = new Past(Past.Kind.LOG);
        past.system = title();
        past.addPartition("pages", 0, Long.parseLong(reading.options.getOrDefault("deleted", "0")), 9000, 100);
        return past;
    }

    @Override
    public Map<String, String> makeHarmless(Map<String, String> options) {
        return options;
    }
}
