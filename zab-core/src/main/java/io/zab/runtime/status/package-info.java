/**
 * What a node reports about itself and its peers. Internal.
 *
 * <p>The protocol thread publishes to {@code StatusBoard}, and any thread reads from it. {@code HealthChecks} derives
 * the node's health from the status and from {@code ReplicaTracker}.
 */
@NullMarked
package io.zab.runtime.status;

import org.jspecify.annotations.NullMarked;
