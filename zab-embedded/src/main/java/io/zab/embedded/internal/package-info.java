/**
 * The settings that {@code Zab}, the Spring Boot starter and the server share. Not part of the API.
 *
 * <p>All three start a node through these classes, so a property means the same in each:
 *
 * <ul>
 *   <li>{@code Key} lists each property with its flag, and the launchers that accept it.
 *   <li>{@code Values} reads properties and environment variables, and collects all errors for one report.
 *   <li>{@code NodeSettings} and {@code TransportSettings} check the combination of values, and apply them to the builders.
 *   <li>{@code Advice} replaces builder methods with the property or flag that the user knows. A running node passes it only zab's own
 *       phrases, through {@code nameSettings}, and logs each line as it is. In the error of a failed start, it skips the data directory's
 *       path and the cause's text.
 *   <li>{@code ManagedNode} owns the running node, its recipes and its transport, for {@code Zab} and the starter. The other
 *       {@code Backend} is {@code client.ManagedClient}.
 * </ul>
 *
 * <p>To add a setting, give it a row in {@link io.zab.embedded.internal.Key} and in the configuration reference, and
 * read it in {@link io.zab.embedded.internal.NodeSettings}. The starter needs a component of that name in
 * {@code ZabProperties}, and a flag needs an option with its help text. Both are passed on by name.
 */
@NullMarked
package io.zab.embedded.internal;

import org.jspecify.annotations.NullMarked;
