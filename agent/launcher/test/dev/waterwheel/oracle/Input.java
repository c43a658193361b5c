package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.types.RowKind;

/** The kinds of input, and their rows for a seed. The first half is read before the edit. */
enum Input {
    APPENDED,
    CHANGELOG,
    UPSERTS;

    static final int ROWS = 120;
    static final int BEFORE_THE_EDIT = ROWS / 2;

    /** 1 January 2026, 10:00 UTC. With a row each 20 minutes, the edit falls into a day that has begun in each time zone. */
    private static final long FIRST_SECOND = 1_767_261_600;

    private static final long SECONDS_APART = 1200;

    String table(String name, long seed, String moreOptions) {
        String more = this == APPENDED
                ? ", p AS PROCTIME(), ts AS TO_TIMESTAMP_LTZ(seconds, 0), WATERMARK FOR ts AS ts - INTERVAL '1' SECOND"
                : ", PRIMARY KEY (id) NOT ENFORCED";
        return String.format(
                Locale.ROOT,
                "CREATE TABLE %s (id BIGINT, firm BIGINT, shop BIGINT, status BIGINT, cents BIGINT, phase BIGINT, "
                        + "seconds BIGINT%s) WITH ('connector' = 'oracle', 'input' = '%s', 'seed' = '%d'%s)",
                name,
                more,
                this,
                seed,
                moreOptions);
    }

    ChangelogMode changes() {
        return this == APPENDED
                ? ChangelogMode.insertOnly()
                : this == CHANGELOG ? ChangelogMode.all() : ChangelogMode.upsert();
    }

    /** Each element is one change. An update in a changelog has two rows. */
    List<List<RowData>> rows(long seed) {
        Random random = new Random(seed);
        List<List<RowData>> changes = new ArrayList<>();
        List<Long[]> alive = new ArrayList<>();
        for (long n = 0; n < ROWS; n++) {
            Long[] row = {
                n,
                1L + random.nextInt(2),
                1L + random.nextInt(4),
                1L + random.nextInt(3),
                (long) random.nextInt(100),
                n < BEFORE_THE_EDIT ? 1L : 2L,
                FIRST_SECOND + n * SECONDS_APART
            };
            if (this == APPENDED || alive.size() < 20 || random.nextInt(3) == 0) {
                changes.add(List.of(row(this == UPSERTS ? RowKind.UPDATE_AFTER : RowKind.INSERT, row)));
                alive.add(row);
                continue;
            }
            Long[] old = alive.remove(random.nextInt(alive.size()));
            if (random.nextInt(3) == 0) {
                changes.add(List.of(row(RowKind.DELETE, old)));
                continue;
            }
            row[0] = old[0];
            alive.add(row);
            RowData after = row(RowKind.UPDATE_AFTER, row);
            changes.add(this == UPSERTS ? List.of(after) : List.of(row(RowKind.UPDATE_BEFORE, old), after));
        }
        return changes;
    }

    private static RowData row(RowKind kind, Long[] values) {
        return GenericRowData.ofKind(kind, (Object[]) values);
    }
}
