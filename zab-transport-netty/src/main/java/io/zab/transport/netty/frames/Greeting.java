package io.zab.transport.netty.frames;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** The four-byte words that precede the frames of a connection. Their values are frozen, and 0x7A616203 is retired. */
final class Greeting {
    /** The client's first bytes. The control character makes an HTTP server answer at once. */
    static final int CLIENT = 0x7A616201;

    /** The server accepts frames now. */
    static final int READY = 0x7A616202;

    /** The answer of a TLS port to a plaintext client. */
    static final int NEEDS_TLS = 0x7A616204;

    private Greeting() {}

    static ByteBuf of(int word) {
        return Unpooled.buffer(Integer.BYTES).writeInt(word);
    }
}
