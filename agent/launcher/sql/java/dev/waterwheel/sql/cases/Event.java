package dev.waterwheel.sql.cases;

/** A record or a watermark on its way between two operators. */
public final class Event {
    /** Counts the input rows of a case. An event has the step of the row that caused it. */
    public final int step;

    /** A StreamRecord or a Watermark. */
    public final Object element;

    public Event(int step, Object element) {
        this.step = step;
        this.element = element;
    }
}
