/** The threads, buffers and library checks that the links between nodes share with the clients' sockets. Internal. */
@NullMarked
package io.zab.transport.netty.loop;

import org.jspecify.annotations.NullMarked;
