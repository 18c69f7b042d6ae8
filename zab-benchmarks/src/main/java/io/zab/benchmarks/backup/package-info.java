/** The cost of continuous backups, and the speed of reading them. */
@NullMarked
package io.zab.benchmarks.backup;

import org.jspecify.annotations.NullMarked;
