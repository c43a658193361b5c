package dev.waterwheel.sql.connectors.cdc;

import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.UsedTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects what one database lacks for the tables that share a connection. One refusal has it all, so its owner acts once. */
public final class Preparation {
    /** The agent keeps 1,024 bytes of a message, and a statement that is cut must not be run. */
    private static final int LONGEST = 760;

    private final List<Lack> lacks = new ArrayList<>();
    private final Map<UsedTable, String> doubts = new LinkedHashMap<>();

    private static final class Lack {
        UsedTable table;
        String option;
        String reason;
        String statement;
    }

    /** Notes a lack. The statement has no semicolon; it is empty if the reason says what to do instead. */
    public void require(UsedTable table, String option, String reason, String statement) {
        Lack lack = new Lack();
        lack.table = table;
        lack.option = option;
        lack.reason = reason;
        lack.statement = statement;
        if (lacks.stream().noneMatch(known -> known.reason.equals(reason) && known.statement.equals(statement))) {
            lacks.add(lack);
        }
    }

    /** Notes what could not be found out. It refuses nothing. */
    public void doubt(UsedTable table, String text) {
        doubts.merge(table, text, (earlier, later) -> earlier.contains(later) ? earlier : earlier + "; " + later);
    }

    /** Returns the refusal, or else a finding for each table. Takes where the statements are run, such as " in database shop". */
    public List<Finding> conclude(List<UsedTable> tables, String place) {
        if (lacks.isEmpty()) {
            return tables.stream()
                    .map(table -> doubts.containsKey(table)
                            ? Finding.notKnown(table, doubts.get(table))
                            : Finding.passed(table, "the database takes the login and is prepared for change capture"))
                    .collect(Collectors.toList());
        }
        int told = lacks.size();
        while (told > 1 && describe(told, place).getBytes(StandardCharsets.UTF_8).length > LONGEST) {
            told--;
        }
        return List.of(Finding.refused(lacks.get(0).table, "'" + lacks.get(0).option + "'", describe(told, place)));
    }

    private String describe(int told, String place) {
        Set<String> reasons = new LinkedHashSet<>();
        Set<String> statements = new LinkedHashSet<>();
        for (Lack lack : lacks.subList(0, told)) {
            reasons.add(lack.reason);
            statements.add(lack.statement);
        }
        statements.remove("");
        if (told < lacks.size()) {
            reasons.add("the next check names " + (lacks.size() - told) + " more");
        }
        String text = String.join("; ", reasons);
        return statements.isEmpty()
                ? text
                : text + ". The database's owner must run" + place + ": " + String.join("; ", statements) + ";";
    }
}
