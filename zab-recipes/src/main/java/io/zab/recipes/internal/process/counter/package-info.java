/** The handles of counters. */
@NullMarked
package io.zab.recipes.internal.process.counter;

import org.jspecify.annotations.NullMarked;
