package io.zab.recipes.internal.remote;

import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Link;
import java.util.ArrayDeque;
import java.util.Deque;

/** One direction of a link in memory. Its owner decides when the next frame arrives. */
public final class Pipe implements Link {
    private static final byte[] END = new byte[0];

    private final Deque<byte[]> frames = new ArrayDeque<>();
    private final String address;
    public Listener receiver;

    /** Called whenever {@link #deliver} has something more to do. */
    public Runnable onQueued = () -> {};

    /** True: nothing arrives. */
    public boolean held;

    /** The protocol version that a hello is changed to. */
    public int protocol = Frame.PROTOCOL;

    public boolean awaitsProcess;
    public long deliveredBytes;
    private long queuedBytes;
    private boolean closed;

    public Pipe(String address) {
        this.address = address;
    }

    @Override
    public void send(byte[] frame) {
        if (!closed) {
            frames.add(frame);
            queuedBytes += frame.length;
            onQueued.run();
        }
    }

    @Override
    public long queuedBytes() {
        return queuedBytes;
    }

    @Override
    public void close() {
        send(END);
        closed = true;
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public boolean awaitsProcess() {
        return awaitsProcess;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Loses the frames in transit, and ends the link. */
    public void reset() {
        frames.clear();
        queuedBytes = 0;
        held = false;
        closed = false;
        close();
    }

    /** Returns whether anything arrived. */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    public boolean deliver() {
        byte[] frame = held ? null : frames.poll();
        if (frame == null) {
            return false;
        }
        queuedBytes -= frame.length;
        deliveredBytes += frame.length;
        if (frame == END) {
            receiver.onClosed("the link has ended");
        } else if (protocol != Frame.PROTOCOL && ClientViews.decode(frame) instanceof Frame.Hello hello) {
            receiver.onFrame(Frames.encode(new Frame.Hello(
                    protocol,
                    hello.token(),
                    hello.application(),
                    hello.description(),
                    hello.leaseNanos(),
                    hello.standby())));
        } else {
            receiver.onFrame(frame);
        }
        return true;
    }
}
