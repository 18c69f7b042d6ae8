/** A server's side of the client protocol. */
@NullMarked
package io.zab.recipes.internal.node.gateway;

import org.jspecify.annotations.NullMarked;
