package dev.waterwheel.launcher.departure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DepartureTest {
    @ParameterizedTest
    @CsvSource({
        // order, seconds since the first and the last pod was told, seconds left, seconds without a job, replaced, step
        ", 10, 10, 290, , true, WORK_ON",
        ", 45, 45, 255, , true, HAND_OVER",
        ", 200, 200, 100, , false, WORK_ON",
        ", 285, 285, 15, , false, HAND_OVER",
        ", 39, 39, 81, , true, WORK_ON",
        ", 40, 40, 80, , true, HAND_OVER",
        ", 10, 10, 20, , true, HAND_OVER",
        ", 105, 105, 15, , false, HAND_OVER",
        "of-a-later-agent, 10, 10, 290, , true, WORK_ON",
        "stay, 200, 200, 100, , true, WORK_ON",
        "stay, 285, 285, 15, , false, HAND_OVER",
        "stay, 90, 90, 210, 30, false, WORK_ON",
        "stay, 120, 120, 180, 60, false, LEAVE",
        "when-replaced, 5, 5, 295, , true, HAND_OVER",
        "when-replaced, 5, 0, 295, , true, WORK_ON",
        "when-replaced, 5, 5, 295, , false, WORK_ON",
        "when-replaced, 20, 20, 280, 5, true, WORK_ON",
        "when-replaced, 30, 30, 270, 15, true, LEAVE",
        "now, 0, 0, 300, , false, HAND_OVER",
        "ended, 0, 0, 300, , true, LEAVE",
        "ended, 290, 290, 10, , true, LEAVE"
    })
    void decidesWhenPodsGo(
            String order,
            int sinceFirst,
            int sinceLast,
            int left,
            Integer withoutJob,
            boolean isReplaced,
            String step) {
        Departure departure = new Departure();
        departure.order = Departure.Order.of(order);
        departure.sinceFirstPod = Duration.ofSeconds(sinceFirst);
        departure.sinceLastPod = Duration.ofSeconds(sinceLast);
        departure.timeLeft = Duration.ofSeconds(left);
        departure.withoutJob = withoutJob == null ? null : Duration.ofSeconds(withoutJob);
        departure.isReplaced = isReplaced;
        assertEquals(step, departure.next().name());
    }
}
