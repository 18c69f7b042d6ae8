/**
 * Compares the replicas' states, and repairs one from another (decision 40). {@code CheckRequests} proposes the steps,
 * {@code ReplicaChecks} performs them on every node, and {@code ReplicaControl} draws the conclusions.
 */
@NullMarked
package io.zab.runtime.compare;

import org.jspecify.annotations.NullMarked;
