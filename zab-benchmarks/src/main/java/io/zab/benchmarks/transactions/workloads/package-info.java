/** The data, transactions and invariants of the loads that the {@code transactions} command runs. */
@NullMarked
package io.zab.benchmarks.transactions.workloads;

import org.jspecify.annotations.NullMarked;
