package io.zab.testkit.internal.sim;

import io.zab.testkit.sim.Fault;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The options that are fixed rather than derived from the seed.
 *
 * @param payloadBytesMax the maximum payload size, or 0 to let the seed choose
 * @param snapshotEvery the number of transactions between snapshots, or 0 to let the seed choose
 * @param faults the enabled kinds of fault, or null to let the seed choose
 * @param healsAll whether all peers are healed at the end, rather than possibly only a quorum
 * @param defaultTimeouts whether to use the production timeouts, rather than let the seed choose
 */
public record Setup(
        int payloadBytesMax,
        int snapshotEvery,
        @Nullable Set<Fault> faults,
        boolean healsAll,
        boolean defaultTimeouts) {
    /** Derives everything from the seed. */
    public static final Setup DRAWN = new Setup(0, 0, null, false);

    /** Uses the production timeouts and derives everything else from the seed. */
    public static final Setup DEFAULT_TIMEOUTS = new Setup(0, 0, null, false, true);

    /** Creates a setup whose timeouts are derived from the seed. */
    public Setup(int payloadBytesMax, int snapshotEvery, @Nullable Set<Fault> faults, boolean healsAll) {
        this(payloadBytesMax, snapshotEvery, faults, healsAll, false);
    }
}
