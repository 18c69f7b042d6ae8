/** The replicated state of counters. */
@NullMarked
package io.zab.recipes.internal.state.counter;

import org.jspecify.annotations.NullMarked;
