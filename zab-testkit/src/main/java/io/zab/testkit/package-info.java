/**
 * Deterministic simulation testing for zab and for applications built on it.
 *
 * <ul>
 *   <li>{@link io.zab.testkit.cluster} runs real nodes in memory, for the tests of an application.
 *   <li>{@link io.zab.testkit.Simulation} runs your state machine on a simulated cluster with injected faults.
 *   <li>{@link io.zab.testkit.history} records client operations and checks them for linearizability.
 *   <li>{@link io.zab.testkit.transport} has conformance tests for custom transports.
 * </ul>
 */
@NullMarked
package io.zab.testkit;

import org.jspecify.annotations.NullMarked;
