/**
 * The deterministic state machine. It holds tables, timers and sessions, and routes each record to the {@link
 * io.zab.recipes.internal.state.RecipeState} of one recipe. This layer uses only {@code format}, and has no thread, clock or
 * logger.
 */
@NullMarked
package io.zab.recipes.internal.state;

import org.jspecify.annotations.NullMarked;
