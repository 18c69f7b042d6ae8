/** The handles of latches. */
@NullMarked
package io.zab.recipes.internal.process.latch;

import org.jspecify.annotations.NullMarked;
