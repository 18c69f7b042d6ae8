/**
 * Micrometer metrics for a zab node. {@link io.zab.micrometer.ZabMetrics} covers the node. The other two binders need
 * optional dependencies: {@link io.zab.micrometer.RecipeMetrics} needs zab-recipes, and
 * {@link io.zab.micrometer.TlsMetrics} needs zab-transport-netty.
 */
@NullMarked
package io.zab.micrometer;

import org.jspecify.annotations.NullMarked;
