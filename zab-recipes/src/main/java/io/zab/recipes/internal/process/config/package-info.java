/** The handles of the configuration store. */
@NullMarked
package io.zab.recipes.internal.process.config;

import org.jspecify.annotations.NullMarked;
