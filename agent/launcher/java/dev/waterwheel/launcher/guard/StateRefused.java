package dev.waterwheel.launcher.guard;

import dev.waterwheel.launcher.tool.Answer;
import java.util.List;
import java.util.Map;

/** A jar or a program in Python must not start from its snapshot. The agent reads the change from the end of the message. */
public final class StateRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StateRefused(String reasons, String change, List<String> ways) {
        super("the program cannot take all state of the job: " + reasons + " [change " + change + "; ways: "
                + (ways.isEmpty() ? "none" : String.join(", ", ways)) + "]");
    }

    /**
     * Adds the verdict as data, which the agent reads from the stack trace. A secret in an operator's name is masked in logs only as
     * it is written, so a verdict in which JSON has escaped a character is left out.
     */
    StateRefused withVerdict(Map<String, Object> verdict) {
        String json = Answer.JSON.valueToTree(Map.of("verdict", verdict)).toString();
        if (!json.contains("\\")) {
            Exception data = new Exception("the verdict: " + json);
            data.setStackTrace(new StackTraceElement[0]);
            addSuppressed(data);
        }
        return this;
    }
}
