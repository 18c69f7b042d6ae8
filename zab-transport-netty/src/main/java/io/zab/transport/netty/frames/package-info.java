/**
 * Carries opaque frames between clients and a server's client port. Internal.
 *
 * <p>A {@code Dialer} connects to a {@code FramePort}. After TLS and a {@code Greeting}, each side has a {@code FrameSocket}.
 */
@NullMarked
package io.zab.transport.netty.frames;

import org.jspecify.annotations.NullMarked;
