/** Measures standard transactions on a replicated record, beside a state machine, PostgreSQL and etcd. */
@NullMarked
package io.zab.benchmarks.transactions;

import org.jspecify.annotations.NullMarked;
