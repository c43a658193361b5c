package dev.waterwheel.launcher.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.common.typeutils.base.ListSerializer;
import org.apache.flink.api.java.typeutils.runtime.kryo.KryoSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The expected values are what Flink 2.3 made of bytes from Flink 1.20. */
class OldKryoTest {
    static class Flat {
        int count;
        Long total;
        String name;
        TimeUnit unit;
    }

    static class Price extends Flat {
        double amount;
    }

    static class Names extends ArrayList<String> {}

    private static Optional<Class<?>> unsafe(Class<?> type) {
        TypeSerializer<?> nested = new ListSerializer<>(new KryoSerializer<>(type, new SerializerConfigImpl()));
        return OldKryo.unsafeType(List.of(nested.snapshotConfiguration()));
    }

    @Test
    void aClassOfWholeNumbersAndTextsIsReadRightly() {
        assertEquals(Optional.empty(), unsafe(Flat.class));
    }

    @ParameterizedTest
    @ValueSource(classes = {Price.class, Names.class, List.class, HashMap.class, UUID.class, Object.class})
    void allElseIsNamed(Class<?> type) {
        assertEquals(Optional.of(type), unsafe(type));
    }
}
