package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;

/** The kinds of input, and their records. The first half is read before the edit. */
enum Input {
    APPENDED,
    CHANGELOG,
    UPSERTS;

    /** Of each record, in their order. The coupon can be NULL. */
    static final List<String> FIELDS = List.of("id", "firm", "shop", "status", "cents", "seconds", "coupon", "region");

    static final List<String> REGIONS = List.of("de", "fr", "us", "eu");
    static final int CHANGES = 80;
    static final int BEFORE_THE_EDIT = CHANGES / 2;

    /** 1 January 2026, 16:10 UTC. With a row each 20 minutes, the edit falls into a day that has begun in each time zone. */
    private static final long FIRST_SECOND = 1_767_283_800;

    private static final long SECONDS_APART = 1200;
    private static final int SHOPS = 4;

    ChangelogMode changes() {
        return this == APPENDED
                ? ChangelogMode.insertOnly()
                : this == CHANGELOG ? ChangelogMode.all() : ChangelogMode.upsert();
    }

    /** Each element is one change. An update in a changelog has two rows. Data whose name starts with "late" has late rows. */
    List<List<Row>> changes(String data, long seed) {
        Chance chance = new Chance(seed * 31 + data.hashCode());
        List<List<Row>> changes = new ArrayList<>();
        List<Row> alive = new ArrayList<>();
        for (int n = 0; n < CHANGES; n++) {
            // Flink forgets its watermark at each restart. The first row after the edit is on time, and brings it back.
            boolean late = data.startsWith("late") && n != BEFORE_THE_EDIT && chance.oneIn(3);
            Row row = record(n + 1, late ? n - 1 - chance.below(15) : n, chance);
            row.setKind(this == UPSERTS ? RowKind.UPDATE_AFTER : RowKind.INSERT);
            if (this == APPENDED || alive.size() < 15 || chance.oneIn(3)) {
                changes.add(List.of(row));
                alive.add(row);
                continue;
            }
            Row old = Row.copy(alive.remove(chance.below(alive.size())));
            if (chance.oneIn(3)) {
                old.setKind(RowKind.DELETE);
                changes.add(List.of(old));
                continue;
            }
            old.setKind(RowKind.UPDATE_BEFORE);
            row.setKind(RowKind.UPDATE_AFTER);
            row.setField(0, old.getField(0));
            alive.add(row);
            changes.add(this == UPSERTS ? List.of(row) : List.of(old, row));
        }
        return changes;
    }

    /** The records of a lookup table: one for each shop but the last. */
    static List<Row> shops(String data, long seed) {
        Chance chance = new Chance(seed * 31 + data.hashCode());
        List<Row> rows = new ArrayList<>();
        for (long shop = 1; shop < SHOPS; shop++) {
            Row row = record(shop, 0, chance);
            row.setField(FIELDS.indexOf("shop"), shop);
            rows.add(row);
        }
        return rows;
    }

    private static Row record(long id, int step, Chance chance) {
        return Row.of(
                id,
                1L + chance.below(2),
                1L + chance.below(SHOPS),
                1L + chance.below(3),
                1L + chance.below(40),
                FIRST_SECOND + step * SECONDS_APART + id,
                chance.oneIn(4) ? null : (Long) (1L + chance.below(12)),
                REGIONS.get(chance.below(3)));
    }
}
