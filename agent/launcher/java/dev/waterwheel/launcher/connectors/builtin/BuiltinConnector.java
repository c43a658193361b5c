package dev.waterwheel.launcher.connectors.builtin;

import static dev.waterwheel.internals.ConnectorMembers.NUMBER_SOURCE;
import static dev.waterwheel.internals.ConnectorMembers.SEQUENCE_FROM;
import static dev.waterwheel.internals.ConnectorMembers.SEQUENCE_TO;

import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.SourceConnector;
import dev.waterwheel.launcher.connectors.cdc.ChangeFormats;
import dev.waterwheel.launcher.tool.Digest;
import java.util.Optional;

public final class BuiltinConnector implements SourceConnector {
    private static final String GENERATOR = "DataGeneratorSource";
    private static final String SEQUENCE = "NumberSequenceSource";
    private static final String FUNCTIONS = "org.apache.flink.streaming.api.functions.source.";

    @Override
    public Optional<String> identifyInput(Object source) {
        Object numbers = Connectors.isCalled(source, GENERATOR) ? NUMBER_SOURCE.ofAny(source) : source;
        return Connectors.isCalled(numbers, SEQUENCE)
                ? Optional.of(Digest.of(SEQUENCE_FROM.ofAny(numbers), SEQUENCE_TO.ofAny(numbers)))
                : Optional.empty();
    }

    @Override
    public boolean onlyAppends(Object source) {
        boolean isOwn = Connectors.isCalled(source, GENERATOR) || Connectors.isCalled(source, SEQUENCE);
        return isOwn && !ChangeFormats.isAnyIn(source);
    }

    @Override
    public boolean rewinds(Object source) {
        return Connectors.isOf(
                source,
                "dev.waterwheel.sql.",
                "org.apache.flink.api.connector.source.lib." + SEQUENCE,
                "org.apache.flink.connector.datagen.",
                FUNCTIONS + "FromElementsFunction",
                FUNCTIONS + "InputFormatSourceFunction",
                FUNCTIONS + "datagen.",
                FUNCTIONS + "legacy.FromElementsFunction",
                FUNCTIONS + "legacy.InputFormatSourceFunction");
    }
}
