/** The server on a real node: its thread, its sockets and its mount. */
@NullMarked
package io.zab.zookeeper.internal.runtime;

import org.jspecify.annotations.NullMarked;
