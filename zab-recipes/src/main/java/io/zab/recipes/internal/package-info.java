/**
 * Internal: the recipes in five layers. Each layer uses only those that its package names, and {@code ArchitectureTest}
 * enforces that.
 */
@NullMarked
package io.zab.recipes.internal;

import org.jspecify.annotations.NullMarked;
