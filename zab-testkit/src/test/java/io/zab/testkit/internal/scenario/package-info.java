/**
 * Internal: runs text scenarios, which list commands and their expected output. Not intended for applications.
 *
 * <p>Scenarios use the same peers, storage and invariants as the simulator, but messages arrive and disks sync only on
 * command. {@code docs/internals/scenarios.md} lists the commands.
 *
 * <p>{@link io.zab.testkit.internal.scenario.Scenario} parses a file. {@code ScenarioRunner} dispatches each command to
 * {@code HostCommands}, {@code LinkCommands}, {@code ClientCommands}, {@code StateFormat} or {@code Expectations}.
 * These act on the {@code ScenarioEnvironment}, and {@code ScenarioOutput} collects the output. The classes are not
 * thread-safe.
 */
@NullMarked
package io.zab.testkit.internal.scenario;

import org.jspecify.annotations.NullMarked;
