package io.zab.transport.netty;

import io.zab.transport.netty.codec.MalformedFrameException;
import io.zab.transport.netty.wire.Wire;

/**
 * The current handler of a {@link Connection}: first an {@link OutboundHandshake} or {@link InboundHandshake}, then a
 * {@link Link}. All calls run on the event loop.
 */
interface Phase {
    /** Called once, first, with the range of protocol versions that the other side supports. */
    void preface(int min, int max) throws MalformedFrameException;

    /** Called for each complete message. */
    void frame(Wire.Frame frame, byte[] raw) throws MalformedFrameException;

    /** Called after the frames of one read from the socket. */
    default void readComplete() {}

    /** Called when bytes of an incomplete message arrive. */
    void progress();

    /** Called when the channel becomes writable again. */
    void writable();

    /** Called at most once, last, if the connection ends without this side closing it. */
    void lost(String reason);

    /** Called when the other side violates the protocol. The connection is still open. */
    void malformed(MalformedFrameException cause);

    /** Called when TLS fails, is missing on one side, or no longer trusts the other side. Must close the connection. */
    void tlsFailed(String reason);
}
