/**
 * Micrometer metrics for a zab node. {@link io.zab.micrometer.ZabMetrics} covers the node. The other binders need
 * optional dependencies: {@link io.zab.micrometer.RecipeMetrics} needs zab-recipes,
 * {@link io.zab.micrometer.TlsMetrics} needs zab-transport-netty, and {@link io.zab.micrometer.ZkMetrics} needs
 * zab-zookeeper.
 */
@NullMarked
package io.zab.micrometer;

import org.jspecify.annotations.NullMarked;
