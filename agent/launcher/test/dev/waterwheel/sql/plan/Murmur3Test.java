package dev.waterwheel.sql.plan;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.script.Digests;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.util.StringUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Murmur3Test {
    private static byte[] flinksId(String uid) {
        StreamExecutionEnvironment env = new StreamExecutionEnvironment();
        int source = env.fromSequence(0, 0)
                .uid(uid)
                .map(n -> n)
                .getTransformation()
                .getInputs()
                .get(0)
                .getId();
        return new StreamGraphHasherV2()
                .traverseStreamGraphAndGenerateHashes(env.getStreamGraph())
                .get(source);
    }

    @Test
    void aUidHasTheIdThatFlinkGivesIt() {
        for (int n = 0; n < 20; n++) {
            String uid = Digests.digest(n);
            assertArrayEquals(flinksId(uid), Murmur3.hash(uid), uid);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00000000000000000000000000000000",
                "ffffffffffffffffffffffffffffffff",
                "bc764cd8ddf7a0cff126f51c16239658"
            })
    void eachIdHasAPrintableUid(String id) {
        String uid = Murmur3.textWithHash(StringUtils.hexStringToByte(id));
        assertTrue(uid.matches("sql-old-\\p{Print}{24}"), uid);
        assertEquals(id, StringUtils.byteToHexString(flinksId(uid)));
    }
}
