/**
 * Internal: runs text scenarios, which list commands and their expected output. Not intended for applications.
 *
 * <p>Scenarios use the same peers, storage and invariants as the simulator, but messages arrive and disks sync only on
 * command. {@code docs/internals/scenarios.md} lists the commands.
 *
 * <p>{@link io.zab.testkit.scenario.Scenario} parses a file. {@code Stage} dispatches each command to {@code Hosts},
 * {@code Wires}, {@code Callers}, {@code Sight} or {@code Expectations}. These act on the {@code World}, and
 * {@code Chronicle} collects the output. The classes are not thread-safe.
 */
@NullMarked
package io.zab.testkit.scenario;

import org.jspecify.annotations.NullMarked;
