package dev.waterwheel.launcher.connectors.cdc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Properties;
import org.junit.jupiter.api.Test;

class TableFilterTest {
    @Test
    void aTableMustMatchOneWholePattern() {
        Properties settings = new Properties();
        assertFalse(new TableFilter(settings).includes("public", "orders"));
        settings.put("table.include.list", "public.orders, public.log_\\d{1,2}");
        TableFilter filter = new TableFilter(settings);
        assertTrue(filter.includes("public", "Orders"));
        assertTrue(filter.includes("public", "log_12"));
        assertFalse(filter.includes("public", "orders_copy"));
    }
}
