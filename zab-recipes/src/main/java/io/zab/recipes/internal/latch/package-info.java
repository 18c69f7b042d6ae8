/** Internal: latches. */
@NullMarked
package io.zab.recipes.internal.latch;

import org.jspecify.annotations.NullMarked;
