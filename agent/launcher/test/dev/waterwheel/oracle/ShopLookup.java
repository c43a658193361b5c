package dev.waterwheel.oracle;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.LookupFunction;

/** Finds rows of {@link Input#shops} by any of their columns. */
public final class ShopLookup extends LookupFunction {
    private static final long serialVersionUID = 1;

    /** For each half of the input. */
    private final List<String> data;

    private final long seed;
    private final Decoder decoder;
    private final int[][] keys;

    ShopLookup(List<String> data, long seed, Decoder decoder, int[][] keys) {
        this.data = data;
        this.seed = seed;
        this.decoder = decoder;
        this.keys = keys;
    }

    @Override
    public Collection<RowData> lookup(RowData key) {
        GenericRowData wanted = (GenericRowData) key;
        return Input.shops(data.get(Progress.half() - 1), seed).stream()
                .map(decoder::decode)
                .filter(row -> IntStream.range(0, keys.length)
                        .allMatch(i -> !wanted.isNullAt(i) && wanted.getField(i).equals(row.getField(keys[i][0]))))
                .collect(Collectors.toList());
    }
}
