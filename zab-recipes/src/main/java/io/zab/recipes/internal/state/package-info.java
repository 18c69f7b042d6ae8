/**
 * Internal: the deterministic state machine that all recipes share. It holds tables, timers and sessions, and routes
 * each record to the {@link io.zab.recipes.internal.state.RecipeState} of one recipe.
 */
@NullMarked
package io.zab.recipes.internal.state;

import org.jspecify.annotations.NullMarked;
