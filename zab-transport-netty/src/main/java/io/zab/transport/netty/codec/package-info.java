/**
 * Converts between messages and frames, as {@code wire.proto} defines them. Internal.
 *
 * <p>{@code FrameReader} splits the incoming bytes into frames. {@code HelloCodec} covers the handshake,
 * {@code AddressCodec} the exchange of addresses, and {@code MessageEncoder} and {@code MessageDecoder} the rest.
 */
@NullMarked
package io.zab.transport.netty.codec;

import org.jspecify.annotations.NullMarked;
