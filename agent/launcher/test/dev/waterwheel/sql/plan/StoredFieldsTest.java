package dev.waterwheel.sql.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JavaType;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ser.PropertyWriter;
import org.junit.jupiter.api.Test;

/** Jackson stores each public field and getter. Other releases read these names, so a new one must be a decision. */
class StoredFieldsTest {
    private static final String STORED = String.join(
            "\n",
            "plan: addresses done edition fingerprint flinkVersion holders inserts key lacks leftKeys normalized operators"
                    + " partial queries refiltered replays resolved script spellings tables tree",
            "plan.holders: changesFrom fields kafka label premises replay shape sink tables",
            "plan.holders.kafka: cluster topics",
            "plan.holders.replay: began gone holdsEventTime id newestFile ranges read records since skipped",
            "plan.inserts: destination lines reader table",
            "plan.leftKeys: cause replaced",
            "plan.operators: batching exact feeds filters holder id label locations meaning position reader role sink uid",
            "plan.tables: definition identity",
            "plan.tree: identities inserts nodes settings",
            "plan.tree.inserts: changing destination hints key materialized query table",
            "plan.tree.inserts.hints: fields kind parts text");

    private final Set<JavaType> seen = new HashSet<>();
    private final List<String> lines = new ArrayList<>();

    @Test
    void aPlanStoresTheseFieldsAndNoOthers() throws IOException {
        describe("plan", PlanStore.JSON.constructType(Plan.class));

        assertEquals(STORED, String.join("\n", lines));
    }

    /** Adds a line for each of our classes, under the first path that leads to it. */
    private void describe(String path, JavaType type) throws IOException {
        if (type.isContainerType()) {
            describe(path, type.getContentType());
        } else if (!type.isPrimitive()
                && type.getRawClass() != String.class
                && !type.isTypeOrSubTypeOf(Number.class)
                && seen.add(type)) {
            Map<String, JavaType> fields = new TreeMap<>();
            Iterator<PropertyWriter> stored = PlanStore.JSON
                    .getSerializerProviderInstance()
                    .findValueSerializer(type)
                    .properties();
            stored.forEachRemaining(field -> fields.put(field.getName(), field.getType()));
            lines.add(path + ": " + String.join(" ", fields.keySet()));
            for (Map.Entry<String, JavaType> field : fields.entrySet()) {
                describe(path + "." + field.getKey(), field.getValue());
            }
        }
    }
}
