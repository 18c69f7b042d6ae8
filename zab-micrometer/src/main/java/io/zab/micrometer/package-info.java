/**
 * Micrometer metrics for a zab node. {@link io.zab.micrometer.ZabMetrics} covers the node, and
 * {@link io.zab.micrometer.RecipeMetrics} needs zab-recipes.
 */
@NullMarked
package io.zab.micrometer;

import org.jspecify.annotations.NullMarked;
