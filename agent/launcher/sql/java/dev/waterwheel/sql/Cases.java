package dev.waterwheel.sql;

import dev.waterwheel.sql.cases.Conversation;

/** The program behind {@code waterwheel test}. */
public final class Cases {
    private Cases() {}

    public static void main(String[] args) {
        Conversation.serve();
    }
}
