/** The command line, and the comparison of the recipes with Curator. */
@NullMarked
package io.zab.benchmarks;

import org.jspecify.annotations.NullMarked;
