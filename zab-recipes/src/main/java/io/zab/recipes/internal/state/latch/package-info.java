/** The replicated state of latches. */
@NullMarked
package io.zab.recipes.internal.state.latch;

import org.jspecify.annotations.NullMarked;
