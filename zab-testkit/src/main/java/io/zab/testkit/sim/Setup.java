package io.zab.testkit.sim;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What of the options is not left to the seed.
 *
 * @param payloadBytesMax of a request, 0 to draw it
 * @param snapshotEvery how many transactions make a snapshot worth while, 0 to draw it
 * @param faults the only kinds there are, null to draw them
 * @param healsAll whether in the end nothing stays wrong anywhere
 * @param defaultTimeouts whether they are those of a node that was given none; else the seed decides
 */
public record Setup(
        int payloadBytesMax,
        int snapshotEvery,
        @Nullable Set<Fault> faults,
        boolean healsAll,
        boolean defaultTimeouts) {
    /** All is left to the seed. */
    public static final Setup DRAWN = new Setup(0, 0, null, false);

    /** All but the timeouts. */
    public static final Setup DEFAULT_TIMEOUTS = new Setup(0, 0, null, false, true);

    /** With the timeouts that the seed draws. */
    public Setup(int payloadBytesMax, int snapshotEvery, @Nullable Set<Fault> faults, boolean healsAll) {
        this(payloadBytesMax, snapshotEvery, faults, healsAll, false);
    }
}
