package io.zab.benchmarks.volume;

import java.time.Duration;
import java.util.Locale;

/** The rows of the {@code volumes} command. */
enum VolumeRow {
    W1("1 writer at the leader", 1),
    W4("4 writers at the leader", 4),
    W16("16 writers at the leader", 16),
    W64("64 writers at the leader", 64),
    FOLLOWER_W16("16 writers at a follower", 16),
    RANDOM("Random writes at the leader", 0),
    RARE("A tenth as many random writes", 0),
    DISTANT("Random writes with a distant quorum", 0),
    SNAPSHOTS("Random writes at a follower", 0);

    private final String label;
    private final int callers;

    VolumeRow(String label, int callers) {
        this.label = label;
        this.callers = callers;
    }

    String label() {
        return label;
    }

    /** Returns the number of threads that each wait for a write, or 0 if the writes arrive at random. */
    int callers() {
        return callers;
    }

    int randomPerSecond(int selected) {
        return this == RARE ? Math.max(1, selected / 10) : selected;
    }

    boolean isAtFollower() {
        return this == FOLLOWER_W16 || this == SNAPSHOTS;
    }

    /** The distant quorum always has the fast volume, so that the row shows waits for the network alone. */
    Hardware hardware(Hardware selected) {
        return this == DISTANT ? Hardware.FAST.withRoundTrip(Duration.ofMillis(30)) : selected;
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
