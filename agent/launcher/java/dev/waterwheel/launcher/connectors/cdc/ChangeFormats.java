package dev.waterwheel.launcher.connectors.cdc;

import static dev.waterwheel.internals.ConnectorMembers.UPSERT_MODE;

import dev.waterwheel.internals.Fields;
import java.util.regex.Pattern;

/** The formats in which any source can deliver updates and deletions. */
public final class ChangeFormats {
    private static final Pattern NAMES = Pattern.compile("(?i).*(debezium|canal|maxwell|\\.ogg|changelog).*");

    private ChangeFormats() {}

    public static boolean isAnyIn(Object source) {
        return Fields.all(source).stream().anyMatch(ChangeFormats::readsChanges);
    }

    private static boolean readsChanges(Object part) {
        return NAMES.matcher(part.getClass().getName()).matches() || Boolean.TRUE.equals(UPSERT_MODE.ofAny(part));
    }
}
