package dev.waterwheel.launcher;

import java.io.IOException;

/** A seek cannot be done. The message is for the person who asked for it. */
public final class SeekRefused extends IOException {
    private static final long serialVersionUID = 1;

    public SeekRefused(String why) {
        super(why);
    }
}
