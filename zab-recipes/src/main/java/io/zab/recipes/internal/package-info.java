/**
 * Internal: assembles the recipes. {@link io.zab.recipes.internal.Engine} has no clock or I/O of its own, so the
 * simulator can run it. {@link io.zab.recipes.internal.RecipeMount} runs it on a real node.
 */
@NullMarked
package io.zab.recipes.internal;

import org.jspecify.annotations.NullMarked;
