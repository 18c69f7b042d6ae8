/**
 * Internal: simulates unlimited operator errors with data directories (rules B9, B10). Not intended for applications.
 *
 * <p>Directories are deleted, rolled back and cloned, so an epoch may be led twice and the global model does not apply.
 * {@link io.zab.testkit.internal.operator.Mishandled} drives a run in {@code RoundCluster}. Each {@code StoredPeer} runs the
 * production protocol and storage code on a {@code MachineDisk}, without threads, and is checked by the
 * {@linkplain io.zab.testkit.internal.invariant.peer per-peer invariants}.
 */
@NullMarked
package io.zab.testkit.internal.operator;

import org.jspecify.annotations.NullMarked;
