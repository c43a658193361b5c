package dev.waterwheel.launcher;

import dev.waterwheel.launcher.tool.Answer;
import java.util.Map;

/** Answers that this launcher has {@code Seek}. An earlier one would ignore its options. */
public final class CanSeek {
    private CanSeek() {}

    public static void main(String[] args) throws Exception {
        Answer.give(Map.of());
    }
}
