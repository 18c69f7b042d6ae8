/** What the commands share: child processes, data directories, option checks and number formats. */
@NullMarked
package io.zab.benchmarks.support;

import org.jspecify.annotations.NullMarked;
