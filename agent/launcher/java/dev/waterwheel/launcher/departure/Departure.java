package dev.waterwheel.launcher.departure;

import java.time.Duration;

/** What a JobManager knows about the leaving pods of its run, and when they go. It has no effects. */
final class Departure {
    /** An agent that was evicted too is back by then. */
    private static final Duration AGENT_ANSWERS_WITHIN = Duration.ofSeconds(45);
    /** A short grace is mostly left to the replacements: the agent gets one of so many parts. */
    private static final int PARTS_OF_GRACE = 3;
    /** Is left for the checkpoint and the shutdown. */
    private static final Duration LAST_CALL = Duration.ofSeconds(15);
    /** A drain tells its pods one after another, and they should cost one restart together. */
    private static final Duration DRAIN_TAKES = Duration.ofSeconds(1);
    /** The agent reads from the JobManager how its job ended. */
    private static final Duration END_IS_READ_WITHIN = Duration.ofSeconds(15);
    /** A shutdown would take the processor from the next run. */
    private static final Duration NEXT_RUN_STARTS_WITHIN = Duration.ofSeconds(60);

    /** The agent's order, as flink.Departure has it. */
    enum Order {
        /** None yet, and an agent may give one. */
        AWAITED,
        STAY,
        WHEN_REPLACED,
        NOW,
        ENDED;

        static Order of(String annotation) {
            switch (String.valueOf(annotation)) {
                case "stay":
                    return STAY;
                case "when-replaced":
                    return WHEN_REPLACED;
                case "now":
                    return NOW;
                case "ended":
                    return ENDED;
                default:
                    return AWAITED;
            }
        }
    }

    enum Step {
        WORK_ON,
        /** Take a checkpoint, stop the tasks, and leave. */
        HAND_OVER,
        LEAVE
    }

    Order order = Order.AWAITED;
    Duration sinceFirstPod = Duration.ZERO;
    Duration sinceLastPod = Duration.ZERO;
    /** Until the first of the pods is killed. */
    Duration timeLeft = Duration.ZERO;
    /** For how long this JobManager has had no job; null: it has one. */
    Duration withoutJob;
    /** Other pods of the run can do the work of all that leave. */
    boolean isReplaced;

    Step next() {
        boolean isLastCall = timeLeft.compareTo(LAST_CALL) <= 0;
        if (order == Order.ENDED) {
            return Step.LEAVE;
        }
        if (withoutJob != null) {
            Duration lingers = order == Order.STAY ? NEXT_RUN_STARTS_WITHIN : END_IS_READ_WITHIN;
            return withoutJob.compareTo(lingers) >= 0 ? Step.LEAVE : Step.WORK_ON;
        }
        if (order == Order.NOW || isLastCall) {
            return Step.HAND_OVER;
        }
        boolean agentMayReplaceRun = order == Order.STAY || order == Order.AWAITED && agentMayStillAnswer();
        boolean allPodsAreTold = sinceLastPod.compareTo(DRAIN_TAKES) >= 0;
        return isReplaced && allPodsAreTold && !agentMayReplaceRun ? Step.HAND_OVER : Step.WORK_ON;
    }

    private boolean agentMayStillAnswer() {
        Duration grace = sinceFirstPod.plus(timeLeft);
        return sinceFirstPod.compareTo(AGENT_ANSWERS_WITHIN) < 0
                && sinceFirstPod.compareTo(grace.dividedBy(PARTS_OF_GRACE)) < 0;
    }
}
