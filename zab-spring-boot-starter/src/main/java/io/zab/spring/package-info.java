/**
 * Runs a zab node in a Spring Boot application, configured by the {@code zab.*} properties.
 *
 * <p>The context gets a {@link io.zab.embedded.Zab} bean, runs {@link io.zab.spring.ZabScheduled} and {@link
 * io.zab.spring.ZabListener} methods, and publishes the events of this package.
 */
@NullMarked
package io.zab.spring;

import org.jspecify.annotations.NullMarked;
