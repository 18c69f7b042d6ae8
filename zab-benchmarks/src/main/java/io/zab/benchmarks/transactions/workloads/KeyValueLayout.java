package io.zab.benchmarks.transactions.workloads;

import java.util.Set;

/**
 * A load for a store that runs no code. The client fetches entries into an empty record, runs {@link Workload#apply} on it, and
 * writes the difference back if the guarded entries are unchanged.
 *
 * @param descending the names of the maps whose keys are best stored in descending order
 */
public record KeyValueLayout<S extends Record, T>(Workload<S, T> workload, Fetch<S, T> fetch, Set<String> descending) {
    /** Requests all that a transaction reads, in as few rounds as possible. The last round is sent afterwards. */
    public interface Fetch<S, T> {
        void request(S state, T transaction, Reads reads) throws Exception;
    }
}
