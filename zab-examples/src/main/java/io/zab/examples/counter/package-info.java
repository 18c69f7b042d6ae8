/**
 * An example of the untyped API. For a new service, start with {@code BankExample} in the package {@code record}.
 * The documentation shows these sources, and a test keeps the two equal.
 *
 * <p>{@link io.zab.examples.counter.Counter} is the state machine; its {@code main} runs three nodes in one JVM.
 * {@code CounterNode} starts one node with a data directory and a TCP transport.
 */
@NullMarked
package io.zab.examples.counter;

import org.jspecify.annotations.NullMarked;
