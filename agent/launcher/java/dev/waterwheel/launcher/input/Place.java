package dev.waterwheel.launcher.input;

/** One item of a seek, as flink.Seek spells it: [[SOURCE/]TOPIC:]PARTITION:OFFSETS. */
public final class Place {
    /** Each is empty if the text does not name it. */
    public final String source;

    public final String topic;
    public final int partition;
    public final String offsets;

    public Place(String text) {
        int slash = text.indexOf('/');
        String[] parts = text.substring(slash + 1).split(":");
        source = text.substring(0, Math.max(slash, 0));
        topic = parts.length > 2 ? parts[0] : "";
        partition = Integer.parseInt(parts[parts.length - 2]);
        offsets = parts[parts.length - 1];
    }

    public long firstOffset() {
        return Long.parseLong(offsets.split("[-+]")[0]);
    }

    /** Whether it is the target of a move that must not go back. */
    public boolean isOnlyForward() {
        return offsets.endsWith("+");
    }

    /** Without its source. */
    @Override
    public String toString() {
        return (topic.isEmpty() ? "" : topic + ":") + partition + ":" + offsets;
    }
}
