/**
 * Turns a node's updates of a record into commands. Internal and pure: a driver supplies the time and sends the commands.
 *
 * <p>Start reading at {@link io.zab.record.update.Proposer}.
 *
 * <p>An {@code Update} is one call, and a {@code Run} is one execution of its function, with an {@code Outcome}. {@code Admission} lets a run join a
 * {@code Batch}, whose {@code Layer} merges the runs' read sets and write sets. The layer becomes a patch, which is in flight as an {@code Attempt}.
 * An {@code Overlay} shows the layers in flight to the next batch. The {@code Phase} says what the next batch waits for.
 * After a loss, {@code TurnWait} decides when the node tries again, and
 * {@code TurnRenewal} keeps its turn. {@code docs/internals/architecture.md} follows one update through these classes.
 */
@NullMarked
package io.zab.record.update;

import org.jspecify.annotations.NullMarked;
