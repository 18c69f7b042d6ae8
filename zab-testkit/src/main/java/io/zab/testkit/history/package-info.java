/**
 * Records client operations against any store and checks them for linearizability.
 *
 * <p>Record operations with a {@link io.zab.testkit.history.HistoryRecorder}, from any number of threads. Then pass the
 * history to a {@link io.zab.testkit.history.LinearizabilityChecker}, which reports a verdict per key and a
 * counterexample for each violation. Use {@link io.zab.testkit.history.KeyValueModel} for a key-value store, or
 * implement {@link io.zab.testkit.history.SequentialModel} for another data type. The only zab type that this package
 * uses is {@link io.zab.Zxid}.
 *
 * <p>The algorithm is from Wing and Gong, "Testing and verifying concurrent objects", 1993, and Lowe, "Testing for
 * linearizability", 2017 (memoized configurations, just-in-time linearization, one history per key).
 */
@NullMarked
package io.zab.testkit.history;

import org.jspecify.annotations.NullMarked;
