package dev.waterwheel.sql.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.StatementException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.core.fs.UnsupportedFileSystemSchemeException;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.flink.util.ExceptionUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatementTest {
    private static Statement one(String text) {
        return Scripts.of(Map.of("SECRET", "it's-hidden"), text).get(0);
    }

    private static String inLogin(String where, String value) {
        var steps = Scripts.steps("$(SECRET)");
        steps.findParents("variable").forEach(part -> ((ObjectNode) part).put("login", where));
        return Statement.all(steps, Map.of("SECRET", value)).get(0).text();
    }

    private static StatementException failing(Statement statement, String message) {
        return assertThrows(
                StatementException.class,
                () -> statement.guard(() -> {
                    throw new IllegalStateException("outer", new IllegalArgumentException(message));
                }));
    }

    @Test
    void aValueCannotEndItsLiteral() {
        assertEquals("SELECT 'it''s-hidden'", one("SELECT '$(SECRET)'").text());
    }

    @Test
    void aValueInALoginIsEscapedForJaas() {
        assertEquals("a\\\"b\\\\c\\n", inLogin("quoted", "a\"b\\c\n"));
        assertEquals("\"a b\"", inLogin("bare", "a b"));
        assertEquals("\"a b\"", inLogin("bare", "\"a b\""));
    }

    @Test
    void aMissingVariableIsRefusedAtItsPlace() {
        String message = assertThrows(StatementException.class, () -> one("SELECT '$(OTHER)'"))
                .getMessage();
        assertTrue(message.startsWith("spec.sql: line 1, column 9: $(OTHER): there is no such"), message);
    }

    private static final class UnsupportedSchemeException extends IOException {
        private static final long serialVersionUID = 1;

        UnsupportedSchemeException(IOException... attempts) {
            super("no file system for the scheme");
            Stream.of(attempts).forEach(this::addSuppressed);
        }
    }

    private static StatementException opening(IOException failure) {
        return assertThrows(
                StatementException.class,
                () -> one("SELECT '$(SECRET)'").guard(() -> {
                    throw new UncheckedIOException(failure);
                }));
    }

    @Test
    void aWarehouseThatNoFileSystemOpensFailsWithTheCauseOfTheOneForItsScheme() {
        IOException passedOver = new IOException("options are missing");
        IOException unknown = new UnsupportedFileSystemSchemeException("not this one");
        StatementException failure = opening(
                new UnsupportedSchemeException(passedOver, unknown, new AccessDeniedException("key it's-hidden")));
        assertEquals("spec.sql: line 1, column 1: key $(SECRET)", failure.getMessage());
        assertTrue(ExceptionUtils.stringifyException(failure).contains("AccessDeniedException: key $(SECRET)"));
        assertEquals(
                "spec.sql: line 1, column 1: no file system for the scheme",
                opening(new UnsupportedSchemeException(passedOver, unknown)).getMessage());
    }

    @Test
    void noCauseOfAFailureHasTheValueOfAVariable() {
        StatementException failure = failing(one("SELECT '$(SECRET)'"), "neither it's-hidden nor it''s-hidden");
        assertEquals("spec.sql: line 1, column 1: neither $(SECRET) nor $(SECRET)", failure.getMessage());
        assertFalse(ExceptionUtils.stringifyException(failure).contains("s-hidden"));
    }

    @Test
    void aPlaceAfterAVariableIsThatInTheScript() {
        Statement statement = one("SELECT '$(SECRET)', x");
        int column = statement.text().indexOf('x') + 1;
        assertEquals(
                "spec.sql: line 1, column 21: wrong",
                failing(statement, "At line 1, column " + column + ": wrong").getMessage());
    }

    @Test
    void layoutDoesNotChangeAStatement() {
        assertEquals(
                one("select a -- why\n from `t` /* how */").normalized(),
                one("SELECT a FROM t").normalized());
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 'a b' FROM t", "SELECT 'ab--' FROM t", "SELECT /*+ STATE_TTL(t) */ 'ab' FROM t"})
    void textsAndHintsChangeAStatement(String other) {
        assertNotEquals(one("SELECT 'ab' FROM t").normalized(), one(other).normalized());
    }

    @Test
    void theDigestOfAScriptIsTheSameInEachCluster() {
        assertEquals(
                Statement.digest(Scripts.of(Map.of("HOST", "north"), "SELECT '$(HOST)'")),
                Statement.digest(Scripts.of(Map.of("HOST", "south"), "SELECT '$(HOST)'")));
    }
}
