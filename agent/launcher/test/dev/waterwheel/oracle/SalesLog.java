package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A source with a past. It remembers each record that was ever written to it. */
abstract class SalesLog {
    static final String MIDWAY = "begins midway";

    private static final List<String> SHOPS = List.of("tea", "Tea", "jam", "oil", "Oil", "rye");
    private static final int HOUR = 3600;
    private static final int ERA = 10 * HOUR;

    final String name;
    final Chance chance;
    final Input input;
    final List<Sale> written = new ArrayList<>();

    /** The records that a seek skips before the first run, by their places. */
    final Map<String, Sale> skipped = new LinkedHashMap<>();

    /** Of the last record in each partition or new file. */
    final Set<String> lastIds = new HashSet<>();

    /** What has happened to it, for the report of a fault. */
    final List<String> story = new ArrayList<>();

    /** The rows that a stream of changes can take back. If it begins midway, it has never had some of them. */
    private final List<Sale> alive = new ArrayList<>();

    /** The next records refund these, so that a sum returns to an earlier value. */
    private final List<Sale> refundable = new ArrayList<>();

    private int era;
    private int firstOfTheEra;

    SalesLog(String name, Chance chance) {
        this.name = name;
        this.chance = chance;
        input = chance.anyOf(List.of(Input.APPENDED, Input.APPENDED, Input.APPENDED, Input.UPSERTS, Input.CHANGELOG));
        if (input == Input.CHANGELOG && !chance.oneIn(3)) {
            SHOPS.forEach(shop -> alive.add(new Sale("before" + shop, shop, chance.below(100) * 1000L, 0, false)));
            story.add(MIDWAY);
        }
    }

    abstract String options();

    final boolean hasUpserts() {
        return input == Input.UPSERTS;
    }

    final boolean onlyAppends() {
        return input == Input.APPENDED;
    }

    /** The job has read the newest records, and will read them again together with the next ones. */
    void expectRereading() {
        if (onlyAppends()) {
            refundable.addAll(written.subList(firstOfTheEra, written.size()));
        }
    }

    /** Spreads some new records over its partitions or files, and ends each of these with {@link #last}. */
    abstract void write(boolean inOrder) throws Exception;

    /** Deletes some of what was written first, and returns how many offsets or files. */
    abstract long loseHead() throws Exception;

    final String declaration() {
        String times =
                ", p AS PROCTIME(), ts AS TO_TIMESTAMP_LTZ(sec, 0), WATERMARK FOR ts AS ts - INTERVAL '5' SECOND";
        String rest = (onlyAppends() ? times : "") + (hasUpserts() ? ", PRIMARY KEY (id) NOT ENFORCED" : "");
        return "CREATE TABLE " + name + " (id STRING, shop STRING, cents BIGINT, sec BIGINT" + rest + ") WITH ("
                + options() + ")";
    }

    final void grow(boolean inOrder) throws Exception {
        era++;
        firstOfTheEra = written.size();
        lastIds.clear();
        write(inOrder);
    }

    /** Out of order, it has any time so far: much more than the watermark allows. */
    final Sale next(boolean inOrder) {
        long second = inOrder ? (era - 1L) * ERA + HOUR + written.size() * 200L : chance.below(era * ERA - HOUR);
        if (!refundable.isEmpty()) {
            Sale old = refundable.remove(0);
            written.add(new Sale("s" + written.size(), old.shop, -old.cents, second, false));
            return written.get(written.size() - 1);
        } else if (input == Input.CHANGELOG && !alive.isEmpty() && chance.below(5) < 2) {
            Sale old = alive.remove(chance.below(alive.size()));
            written.add(new Sale(old.id, old.shop, old.cents, old.second, true));
            return written.get(written.size() - 1);
        }
        boolean deletes = hasUpserts() && chance.oneIn(4);
        Sale sale = add(
                "s" + (hasUpserts() ? chance.below(8) : written.size()), deletes ? null : chance.anyOf(SHOPS), second);
        alive.add(sale);
        return sale;
    }

    /** Its time closes all windows but its own. */
    final Sale last() {
        lastIds.add("last" + written.size());
        return add("last" + written.size(), "end", closedUntil() + HOUR / 2);
    }

    final long closedUntil() {
        return (long) era * ERA;
    }

    private Sale add(String id, String shop, long second) {
        written.add(new Sale(id, shop, chance.below(100) * 1000L + written.size() + 1, second, false));
        return written.get(written.size() - 1);
    }

    /** The rows of its table, in the order of their arrival. Of a stream of changes it returns each change. */
    final Collection<Sale> rows() {
        List<Sale> counted = new ArrayList<>(written);
        counted.removeAll(skipped.values());
        if (input == Input.CHANGELOG) {
            return counted;
        }
        Map<String, Sale> rows = new LinkedHashMap<>();
        counted.forEach(sale -> rows.compute(sale.id, (id, old) -> sale.shop == null ? null : sale));
        return rows.values();
    }
}
