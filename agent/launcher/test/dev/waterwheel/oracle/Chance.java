package dev.waterwheel.oracle;

import java.util.Collection;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Draws that a seed repeats. */
final class Chance {
    private final SplittableRandom random;

    Chance(long seed) {
        random = new SplittableRandom(seed);
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int times) {
        return below(times) == 0;
    }

    <T> T anyOf(Collection<T> all) {
        return anyOf(all, any -> true);
    }

    /** Throws NoSuchElementException if none fits. */
    <T> T anyOf(Collection<T> all, Predicate<T> fits) {
        List<T> fitting = all.stream().filter(fits).collect(Collectors.toList());
        if (fitting.isEmpty()) {
            throw new NoSuchElementException();
        }
        return fitting.get(below(fitting.size()));
    }
}
