/** Clients of a node's HTTP API, for the commands and the demo. */
@NullMarked
package io.zab.server.client;

import org.jspecify.annotations.NullMarked;
