/**
 * Runs a replicated record on a node: its threads, updates, waiters and watches. They share only lock-free structures with
 * the callers and the apply thread.
 *
 * <p>Start reading at {@link io.zab.runtime.record.MountedRecord}.
 *
 * <ul>
 *   <li>{@code Updater} drives the pure proposer, {@code Waiters} runs the conditions of {@code await}, and {@code Watches} runs the listeners. Each has a
 *       {@code Worker} thread. {@code ChangeIndex} finds the conditions and watches that a change concerns.
 *   <li>{@code RecordMachine} is the mount's state machine, and publishes each state to those threads.
 *   <li>{@code RecordEntries} and {@code BackedUpRecord} give operators a record as bytes.
 * </ul>
 */
@NullMarked
package io.zab.runtime.record;

import org.jspecify.annotations.NullMarked;
