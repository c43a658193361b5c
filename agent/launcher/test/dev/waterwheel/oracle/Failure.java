package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** The runner or a job has failed, usually because of one triple among many. */
final class Failure extends Exception {
    private static final long serialVersionUID = 1;

    interface Action {
        void run(List<Triple> triples) throws Exception;
    }

    /** The message is a statement or the name of a task, which can show the triple. */
    Failure(String where, Throwable cause) {
        super(where, cause);
    }

    /** Completes an action for all triples that do not make it fail, and reports the others. */
    static void isolate(List<Triple> triples, Action action, BiConsumer<Triple, Failure> failed) throws Exception {
        if (triples.isEmpty()) {
            return;
        }
        try {
            action.run(triples);
        } catch (Failure failure) {
            List<Triple> rest = new ArrayList<>(triples);
            for (Triple triple : triples) {
                if (triples.size() == 1 || failure.getMessage().matches("(?s).*\\b" + triple.name + "[a-z]?_.*")) {
                    failed.accept(triple, failure);
                    rest.remove(triple);
                    isolate(rest, action, failed);
                    return;
                }
            }
            isolate(rest.subList(0, rest.size() / 2), action, failed);
            isolate(rest.subList(rest.size() / 2, rest.size()), action, failed);
        }
    }

    String reason() {
        Throwable root = this;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root + (root.getStackTrace().length > 0 ? " at " + root.getStackTrace()[0] : "");
    }
}
