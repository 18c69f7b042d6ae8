/** A linearizable counter. */
@NullMarked
package io.zab.recipes.counter;

import org.jspecify.annotations.NullMarked;
