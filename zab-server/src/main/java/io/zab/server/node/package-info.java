/** Starts and closes a node with its network and its HTTP API, for every command that runs one. */
@NullMarked
package io.zab.server.node;

import org.jspecify.annotations.NullMarked;
