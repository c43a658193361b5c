package dev.waterwheel.launcher.connectors;

import java.util.Set;

/** The inputs that a source names, such as its tables. */
public final class NamedInputs {
    public final Set<String> names;

    /** What the user must do so that its state reads an added one. It is empty if the source does that. */
    public final String advice;

    public NamedInputs(Set<String> names, String advice) {
        this.names = names;
        this.advice = advice;
    }
}
