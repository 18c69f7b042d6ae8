/** What the commands share: the runner, tables, child processes, data directories, options and the network delay. */
@NullMarked
package io.zab.benchmarks.support;

import org.jspecify.annotations.NullMarked;
