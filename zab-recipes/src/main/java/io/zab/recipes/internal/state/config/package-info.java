/** The replicated state of the configuration store. */
@NullMarked
package io.zab.recipes.internal.state.config;

import org.jspecify.annotations.NullMarked;
