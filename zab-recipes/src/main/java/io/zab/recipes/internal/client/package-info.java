/**
 * Internal: one process's side of the recipes. It keeps the session alive, submits claims and, while its node leads,
 * ticks the cluster clock. It has no thread or clock of its own; a {@link io.zab.recipes.internal.process.RecipeHost}
 * supplies both.
 */
@NullMarked
package io.zab.recipes.internal.client;

import org.jspecify.annotations.NullMarked;
