package io.zab.benchmarks.record;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.voter.Bookings;
import io.zab.benchmarks.voter.Bookings.Way;
import io.zab.benchmarks.voter.TimedWrites;
import java.util.List;
import java.util.Locale;

/** The loads of the {@code record} command. */
enum RecordRow {
    W1("1 caller at the leader", Place.LEADER, 1),
    FOLLOWER_W1("1 caller at a follower", Place.FOLLOWER, 1),
    W64("64 callers at the leader", Place.LEADER, 64),
    FOLLOWER_W64("64 callers at a follower", Place.FOLLOWER, 64),
    EACH_W1("1 caller at each node", Place.EACH, 1),
    EACH_W21("21 callers at each node", Place.EACH, 21),
    ONE_KEY_W1("1 caller at each node, one key", Place.EACH, 1),
    ONE_KEY_W21("21 callers at each node, one key", Place.EACH, 21),
    RANDOM("1,000 random arrivals per second at each node", Place.EACH, 0),
    WAITERS("21 callers and 10,000 waiters at each node", Place.EACH, 21),
    SCAN("64 callers at the leader, each scans 100 entries", Place.LEADER, 64),
    EACH_SCAN("21 callers at each node, each scans 100 entries", Place.EACH, 21),
    MEDIUM("64 callers at the leader, values of 1 KiB", Place.LEADER, 64),
    LARGE("16 callers at the leader, values of 64 KiB", Place.LEADER, 16);

    static final List<RecordRow> DEFAULTS =
            List.of(W1, FOLLOWER_W1, W64, FOLLOWER_W64, EACH_W1, EACH_W21, ONE_KEY_W1, ONE_KEY_W21);

    /** The rows with larger values use only as many seats as make up this size. */
    private static final int VALUES_BYTES_MAX = 16 << 20;

    /** Where the callers are. Node 0 is the leader. */
    enum Place {
        LEADER(0),
        FOLLOWER(1),
        EACH(0, 1, 2);

        @SuppressWarnings("ImmutableEnumChecker")
        final List<Integer> nodes;

        Place(Integer... nodes) {
            this.nodes = List.of(nodes);
        }
    }

    final String label;
    final Place place;
    private final int callers;

    RecordRow(String label, Place place, int callers) {
        this.label = label;
        this.place = place;
        this.callers = callers;
    }

    boolean includesPeers() {
        return this == W1 || this == EACH_W21 || this == ONE_KEY_W21;
    }

    /** Returns the load of each node that has callers. */
    Bookings.Load load(Way way, int entries, Timing timing) {
        int valueBytes = this == LARGE ? 64 << 10 : this == MEDIUM ? 1 << 10 : Bookings.GUEST_BYTES;
        return new Bookings.Load(
                way,
                new TimedWrites.Load(
                        callers,
                        this == RANDOM ? 1_000 : 0,
                        valueBytes,
                        timing.warmUp().toMillis(),
                        timing.measured().toMillis()),
                this == ONE_KEY_W1 || this == ONE_KEY_W21
                        ? 1
                        : this == MEDIUM || this == LARGE ? Math.min(entries, VALUES_BYTES_MAX / valueBytes) : entries,
                this == SCAN || this == EACH_SCAN ? 100 : 0,
                this == WAITERS ? 10_000 : 0);
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
