/**
 * Runs a zab node in a Spring Boot application, configured by the {@code zab.*} properties.
 *
 * <p>The context gets a {@link io.zab.ZabNode} and a {@link io.zab.recipes.Coordination} bean, and publishes the
 * events of this package.
 */
@NullMarked
package io.zab.spring;

import org.jspecify.annotations.NullMarked;
