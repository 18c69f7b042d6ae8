/** Clients without a node, and the gateway that serves them. Nothing here has a thread or a socket. */
@NullMarked
package io.zab.recipes.internal.remote;

import org.jspecify.annotations.NullMarked;
