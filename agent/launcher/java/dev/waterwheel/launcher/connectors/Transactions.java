package dev.waterwheel.launcher.connectors;

import java.util.List;
import java.util.Map;

/** The transactions of one sink. Their ids have a prefix and a number. It holds no object of the job's classes. */
public interface Transactions {
    String prefix();

    /** Whether ids are used again, so that their numbers are not those of checkpoints. */
    boolean arePooled();

    /** What follows if another term can have the same ids, as flink.Limit. */
    List<String> limitsIn(int term);

    /** Aborts the open transactions that have one of these prefixes, and a higher number than it has here. */
    void abortLater(Map<String, Long> spared, ClassLoader classes) throws Exception;
}
