package io.zab.recipes.internal.process;

import java.util.OptionalLong;

/** Lends the jobs' clock to one other recipe. All methods run under the client's monitor. */
public interface SharedClock {
    /** Returns the Unix milliseconds that a majority of the voters has reached; empty until they have been measured. */
    OptionalLong readClock();

    /** Lets the measurements stop until the next reading. */
    void releaseClock();
}
