package dev.waterwheel.launcher.connectors;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.SQLException;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.junit.jupiter.api.Test;

class AskedSourceTest {
    /** Its system lacks each position, and at first refuses the login. */
    private static final class Refusing extends AskedSource {
        private boolean refuses = true;
        private int position;

        @Override
        public Object positionIn(OperatorState state) {
            return position;
        }

        @Override
        public void ask(Restore restore, ClassLoader classes) throws SQLException {
            if (refuses) {
                throw new SQLException("wrong password", "28P01");
            }
            tellLostPosition("SlotLost", "slot", 0, 1, 0);
        }
    }

    @Test
    void aSecondAnswerProvesAGapOnlyIfTheJobHasNotReadOn() {
        Map.of(0, "SlotLost", 1, "LateAnswer").forEach((position, cause) -> {
            Refusing source = new Refusing();
            source.tryAsking(new Restore(null, 1, true), null, null);
            assertEquals("NoAccess", source.facts().get("unknown"));
            source.refuses = false;
            source.position = position;
            source.tryAsking(source.unanswered(), null, null);
            assertEquals("", source.facts().get("unknown"));
            assertEquals(cause, ((Map<?, ?>) source.facts().get("gap")).get("cause"));
        });
    }
}
