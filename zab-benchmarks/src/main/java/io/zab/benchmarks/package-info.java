/** Measures the recipes beside Curator, and prints the results as Markdown. */
@NullMarked
package io.zab.benchmarks;

import org.jspecify.annotations.NullMarked;
