/**
 * The thread that owns the state machine. Internal.
 *
 * <p>{@code ApplyThread} applies committed batches through {@code StateMachineRunner}, runs reads between them, and
 * starts the {@code ViewJobs} that {@code ApplyControl} asks for. {@code StallChecks} reacts when it falls behind.
 */
@NullMarked
package io.zab.runtime.apply;

import org.jspecify.annotations.NullMarked;
