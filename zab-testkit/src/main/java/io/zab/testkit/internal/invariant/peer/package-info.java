/**
 * Internal: per-peer invariants, which check one process against its own inputs. Not intended for applications.
 *
 * <p>Cluster invariants miss a broken rule if another rule masks it or if it only costs time, and their model assumes a
 * single history. A per-peer invariant sees the inputs and effects of one process, so it tests each rule separately,
 * even after a loss of quorum. It requires only what can be determined from outside the peer.
 *
 * <p>{@link io.zab.testkit.internal.invariant.peer.WatchedPeer} wraps a peer, maintains its {@code ProcessState} and notifies each
 * {@code PeerInvariant}.
 */
@NullMarked
package io.zab.testkit.internal.invariant.peer;

import org.jspecify.annotations.NullMarked;
