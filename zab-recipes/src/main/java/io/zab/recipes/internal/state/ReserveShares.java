package io.zab.recipes.internal.state;

import io.zab.recipes.internal.format.Namespace;
import java.util.HashMap;
import java.util.Map;

/**
 * What each namespace uses of the memory reserve. One namespace can fill that reserve, so those with few claims share a
 * quarter more. It is an index, which a restore rebuilds.
 */
public final class ReserveShares {
    /** About a hundred locks. */
    private static final long SMALL_BYTES = 64 << 10;

    private static final int POOL_DIVISOR = 4;

    private final Map<String, Long> bytes = new HashMap<>();
    /** The sum over the namespaces that use at most {@link #SMALL_BYTES}. */
    private long smallTotal;

    /** Adds one row, or removes it if the charge is negative. */
    public void add(String fullName, long charge) {
        String namespace = Namespace.nameIn(fullName);
        long before = bytes.getOrDefault(namespace, 0L);
        long after = before + charge;
        bytes.compute(namespace, (_, _) -> after == 0 ? null : after);
        smallTotal += (after <= SMALL_BYTES ? after : 0) - (before <= SMALL_BYTES ? before : 0);
    }

    boolean admits(String fullName, long moreBytes, long reserve) {
        return bytes.getOrDefault(Namespace.nameIn(fullName), 0L) + moreBytes <= SMALL_BYTES
                && smallTotal + moreBytes <= reserve / POOL_DIVISOR;
    }
}
