package dev.waterwheel.internals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** TestFlinkVersionLinks in e2e/suite adds the committed launcher, the connectors and the RPC system. */
class FitTest {
    /** What the check of a job with SQL finds. */
    public static final class CheckOfSql implements Callable<String> {
        @Override
        public String call() throws IOException {
            Fit fit = Fit.of(List.of(Path.of("sql/sql.jar").toUri().toURL()));
            try {
                fit.requireStart();
                return "passes " + fit;
            } catch (Misfit e) {
                return "refuses " + fit;
            }
        }
    }

    private static class Connector {
        private final String kept = "value";
    }

    @Test
    void thisFlinkHasAllLinks() throws IOException {
        assertEquals("passes {}", new CheckOfSql().call());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                // Declared members.
                "runtime.checkpoint.Checkpoints | storeCheckpointMetadata | refuses {START=[Checkpoints.storeCheckpointMetadata]}",
                "runtime.checkpoint.CheckpointProperties | unclaimed | passes {SWITCH=[CheckpointProperties.unclaimed]}",
                "table.api.internal.TableEnvironmentImpl | execEnv | refuses {SQL=[TableEnvironmentImpl.execEnv]}",
                "connector.file.src.AbstractFileSource | inputPaths | passes {STATE_CHECK=[FileSource.inputPaths]}",
                // Compiled links.
                "client.ClientUtils | executeProgram | refuses {START=[ClientUtils.executeProgram]}",
                "runtime.util.JvmShutdownSafeguard | installAsShutdownHook | passes {FENCE=[JvmShutdownSafeguard.installAsShutdownHook]}",
                "table.catalog.CatalogManager | getTableOrError | refuses {SQL=[CatalogManager.getTableOrError]}",
                // A method that one of our classes would have to implement.
                "core.execution.PipelineExecutorFactory | isCompatibleWith | refuses {START=[PipelineExecutorFactory._sCompatibleWith]}"
            })
    void aRenamedMemberRefusesTheStartOrTurnsItsFeatureOff(String owner, String member, String want) throws Exception {
        assertEquals(want, new Renaming(owner, member).run(CheckOfSql.class));
    }

    @Test
    void aMissingMemberIsNeverNull() {
        Owners owners = Owners.library(Connector.class.getName());
        DeclaredField gone = owners.field("gone", Feature.SINK_CHECK);
        Connector subclass = new Connector() {};
        assertEquals("value", owners.field("kept", Feature.SINK_CHECK).ofAny(subclass));
        assertThrows(Misfit.class, () -> gone.get(subclass));
        assertThrows(Misfit.class, () -> gone.ofAny(subclass));
        assertThrows(Misfit.class, () -> gone.set(subclass, ""));
        assertThrows(
                Misfit.class,
                () -> owners.method("toString(int)", Feature.SINK_CHECK).call(subclass, 1));
        assertNull(gone.ofAny("an object of another kind"));
    }

    @Test
    void theFeaturesAreThoseOfTheAgent() throws IOException {
        assertEquals(
                Files.readAllLines(Path.of("../../flink/testdata/features.txt")),
                Stream.of(Feature.values()).map(feature -> feature.id).collect(Collectors.toList()));
    }

    @Test
    void eachClassOfAFeatureExists() {
        List<String> all = Archives.classesBeside(Fit.class);
        for (Feature feature : Feature.values()) {
            feature.classes.forEach(name -> assertTrue(all.contains(Feature.LAUNCHER + name), name));
        }
    }
}
