/** Immutable views of the configuration store, which nodes and clients read alike. */
@NullMarked
package io.zab.recipes.internal.format.config;

import org.jspecify.annotations.NullMarked;
