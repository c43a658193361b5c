package dev.waterwheel.launcher.submit;

import dev.waterwheel.launcher.connectors.Claims;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;

/** Answers a start with what the job would use alone. The agent reads the message, and starts the job again if that is free. */
final class ClaimsOpen extends IOException {
    private static final long serialVersionUID = 1;

    ClaimsOpen(Claims claims) throws IOException {
        super("This is no failure. The job starts when the agent has granted its claims: "
                + Answer.JSON.writeValueAsString(claims.describe()));
    }
}
