package io.zab.testkit.internal.sim;

import io.zab.testkit.sim.Fault;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a seed's run to omit when shrinking. The remaining random choices are unchanged.
 *
 * @param only the ids of the individual faults to keep, such as {@code t18}, or null for all
 * @param without the kinds of fault to omit
 * @param requestsMax the maximum number of requests across all peers
 * @param readsMax the maximum number of reads across all peers
 * @param timing 0 for the seed's own latencies; any other value selects different ones
 */
public record Reduction(@Nullable Set<String> only, Set<Fault> without, int requestsMax, int readsMax, long timing) {
    /** Omits nothing. */
    public static final Reduction NONE = new Reduction(null, new TreeSet<>(), Integer.MAX_VALUE, Integer.MAX_VALUE, 0);

    boolean allows(String decision) {
        return only == null || only.contains(decision);
    }

    /** Returns a copy that keeps only the faults with these ids. */
    public Reduction only(Set<String> decisions) {
        return new Reduction(decisions, without, requestsMax, readsMax, timing);
    }

    /** Returns a copy that omits these kinds of fault. */
    public Reduction without(Set<Fault> kinds) {
        return new Reduction(only, kinds, requestsMax, readsMax, timing);
    }

    /** Returns a copy with these limits on requests and reads. */
    public Reduction load(int requests, int reads) {
        return new Reduction(only, without, requests, reads, timing);
    }

    /** Returns a copy with different latencies. */
    public Reduction timing(long number) {
        return new Reduction(only, without, requestsMax, readsMax, number);
    }
}
