/** Connects the recipes to sockets: {@code ManagedClient} in a service, and {@code ClientPort} in a server. Internal. */
@NullMarked
package io.zab.embedded.internal.client;

import org.jspecify.annotations.NullMarked;
