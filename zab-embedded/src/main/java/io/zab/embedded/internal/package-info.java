/**
 * The settings that {@code Zab}, the Spring Boot starter and the server share. Not part of the API.
 *
 * <p>To add a setting, give it a row in {@link io.zab.embedded.internal.Key} and in the configuration reference, and
 * read it in {@link io.zab.embedded.internal.NodeSettings}. The starter needs a component of that name in
 * {@code ZabProperties}, and a flag needs an option with its help text. Both are passed on by name.
 */
@NullMarked
package io.zab.embedded.internal;

import org.jspecify.annotations.NullMarked;
