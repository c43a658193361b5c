package dev.waterwheel.launcher;

import dev.waterwheel.launcher.guard.IdleStates;
import dev.waterwheel.launcher.tool.Answer;

/** Answers with the {@link IdleStates} of a job. Takes a checkpoint of the job's run. */
public final class IdleState {
    private IdleState() {}

    public static void main(String[] args) throws Exception {
        Answer.give(IdleStates.answer(args[0]));
    }
}
