/** The replicated state of barriers. */
@NullMarked
package io.zab.recipes.internal.state.barrier;

import org.jspecify.annotations.NullMarked;
