/**
 * Runs the recipes in a client of a server. This layer uses {@code format} and {@code process}, so it has no state to read.
 */
@NullMarked
package io.zab.recipes.internal.remote;

import org.jspecify.annotations.NullMarked;
