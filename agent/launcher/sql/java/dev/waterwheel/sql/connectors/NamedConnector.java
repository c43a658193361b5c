package dev.waterwheel.sql.connectors;

import java.util.Set;

/** A connector with a name and traits, which answers no question by itself. */
public abstract class NamedConnector implements Connector {
    private final String name;
    private final String title;
    private final Set<Trait> traits;

    protected NamedConnector(String name, String title, Trait... traits) {
        this.name = name;
        this.title = title;
        this.traits = Set.of(traits);
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final String title() {
        return title;
    }

    @Override
    public final boolean has(Trait trait) {
        return traits.contains(trait);
    }
}
