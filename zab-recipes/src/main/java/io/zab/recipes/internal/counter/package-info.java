/** Internal: counters. */
@NullMarked
package io.zab.recipes.internal.counter;

import org.jspecify.annotations.NullMarked;
