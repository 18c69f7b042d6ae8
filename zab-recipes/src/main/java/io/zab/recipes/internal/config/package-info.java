/** Internal: the configuration store. */
@NullMarked
package io.zab.recipes.internal.config;

import org.jspecify.annotations.NullMarked;
