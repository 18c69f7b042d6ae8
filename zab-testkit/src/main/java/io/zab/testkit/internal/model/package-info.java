/**
 * Internal: the global state of a simulated cluster, derived without asking any peer. Not intended for applications.
 *
 * <p>{@link io.zab.testkit.internal.model.Model} tracks every batch created, the durable log and accepted epoch of each disk,
 * and therefore what is committed. It reports each event to the invariants through {@code Observer}.
 *
 * <p>Histories are paths in one tree of batches, so comparing two log prefixes is one reference comparison and each
 * event costs constant time. The classes are not thread-safe.
 */
@NullMarked
package io.zab.testkit.internal.model;

import org.jspecify.annotations.NullMarked;
