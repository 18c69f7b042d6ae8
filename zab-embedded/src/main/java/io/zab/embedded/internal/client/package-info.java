/**
 * Connects the recipes to sockets: {@code ManagedClient} in a service, and {@code ClientPort} in a server. Internal.
 *
 * <p>{@code ManagedClient} runs {@code RemoteRecipes} on the sockets of a {@code Dialer}. All clients of a JVM share one event loop.
 * {@code ClientPort} connects a server's {@code Gateway} to a {@code FramePort}, which has its own event loop and handshake threads.
 */
@NullMarked
package io.zab.embedded.internal.client;

import org.jspecify.annotations.NullMarked;
