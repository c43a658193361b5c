package dev.waterwheel.launcher;

import dev.waterwheel.launcher.submit.Program;
import dev.waterwheel.launcher.tool.Answer;

/** Answers what became of the program's main(). */
public final class Main {
    private Main() {}

    public static void main(String[] args) throws Exception {
        Answer.give(Program.answer(Program.last()));
    }
}
