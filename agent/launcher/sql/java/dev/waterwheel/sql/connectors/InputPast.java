package dev.waterwheel.sql.connectors;

/** What people have done to the input of a source. The launcher's SourcePast writes it as JSON. */
public final class InputPast {
    /** How many records a new reader leaves out, and some of their places. */
    public long skipped;

    public String places = "";

    /** Records that the job has left out and a new reader takes: a person had them forgotten, or the past had no room for them. */
    public long forgotten;

    public long cut;

    /** The sum of its moves back, in offsets. */
    public long movedBack;

    /** Its state comes from a run that has saved no past. */
    public boolean hasUnknownStart;

    /** The past could not be read, so the numbers say nothing. */
    public boolean isUnread;
}
