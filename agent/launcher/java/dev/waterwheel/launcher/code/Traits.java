package dev.waterwheel.launcher.code;

import java.util.ArrayList;
import java.util.List;

/** What tells an operator from others without a uid. It is saved with the graph, so names stay. All texts are digests. */
public final class Traits {
    /** Of its functions, their values and its key. Of a source, it is what that reads, if the graph shows it. */
    public String code = "";

    /** Of the sources, side outputs and operators with state that its rows come from. */
    public String feeders = "";

    /** The code of each operator without state before it, sorted. */
    public List<String> steps = new ArrayList<>();

    /** Of its key selectors; empty: it has none, or they are not known. */
    public String selectors = "";

    /** Of all code that can decide its keys: the selectors, and what makes their rows. */
    public String keys = "";

    /** Whether both do the same with the same rows. */
    public boolean isSame(Traits other) {
        return isSameButForSteps(other) && steps.equals(other.steps);
    }

    /** Also if steps without state were only added before it, or only removed. A replaced step can make it another branch. */
    public boolean isSameButForSteps(Traits other) {
        boolean isSameOperator = code.equals(other.code) && feeders.equals(other.feeders);
        return isSameOperator && (steps.containsAll(other.steps) || other.steps.containsAll(steps));
    }

    /** Counts the steps without state that come before both. */
    public int countCommonSteps(Traits other) {
        return (int) steps.stream().filter(other.steps::contains).count();
    }

    /** Whether the selectors are known to differ. */
    public boolean hasOtherSelectors(Traits other) {
        return !selectors.isEmpty() && !other.selectors.isEmpty() && !selectors.equals(other.selectors);
    }
}
