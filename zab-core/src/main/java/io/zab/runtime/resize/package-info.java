/** Remembers the peer list across restarts. {@code io.zab.protocol.control} decides what follows from an edit. */
@NullMarked
package io.zab.runtime.resize;

import org.jspecify.annotations.NullMarked;
