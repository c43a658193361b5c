package dev.waterwheel.launcher.connectors.cdc;

import static dev.waterwheel.internals.ConnectorMembers.READS_ADDED_TABLES;
import static dev.waterwheel.internals.ConnectorMembers.TABLE_LIST;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.connectors.NamedInputs;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads the tables of an incremental source. A pipeline in YAML gives it the names of those that fit its pattern. */
final class CapturedTables {
    private static final String ADVICE = "set scan.newly-added-table.enabled to true";

    private CapturedTables() {}

    static Optional<NamedInputs> listIn(Object source) {
        return Fields.find(source, part -> part.getClass().getName().endsWith("SourceConfigFactory")).stream()
                .findFirst()
                .flatMap(CapturedTables::readSettings);
    }

    private static Optional<NamedInputs> readSettings(Object settings) {
        List<String> lists = TABLE_LIST.ofAny(settings);
        Boolean readsAdded = READS_ADDED_TABLES.ofAny(settings);
        if (lists == null || readsAdded == null) {
            return Optional.empty();
        }
        Set<String> names = new TreeSet<>();
        lists.forEach(list -> names.addAll(List.of(list.trim().split("\\s*,\\s*"))));
        return Optional.of(new NamedInputs(names, readsAdded ? "" : ADVICE));
    }
}
