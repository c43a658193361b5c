package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.SeekRefused;
import java.util.List;
import java.util.Set;

/** A source with its saved positions, which a {@link Seek} can change in memory. Its answers are for people. */
public interface MovableSource {
    /** The names of what it reads, in order. A person can choose the source by one. */
    Set<String> inputs();

    /** Takes the name of the source and {@link Seek#to}. The first line of the answer has the sums. */
    List<String> move(String name, String to) throws SeekRefused;

    /** Says what leaving out one record does. Takes all sources that may read the record, among them this one. */
    String checkSkip(Seek.Place place, List<MovableSource> readers) throws SeekRefused;
}
