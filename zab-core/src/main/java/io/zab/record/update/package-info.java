/**
 * Turns a node's updates of a record into commands. Internal and pure: a driver supplies the time and sends the commands.
 *
 * <p>Start reading at {@link io.zab.record.update.Proposer}.
 */
@NullMarked
package io.zab.record.update;

import org.jspecify.annotations.NullMarked;
