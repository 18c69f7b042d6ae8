package io.zab.recipes.internal.remote;

import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Link;
import java.io.IOException;

/** A client's end of one link. It passes the link's events to its current owner, under the monitor. */
final class ServerLink implements Link.Listener {
    /** {@link Dials}, {@link Standby} or {@link Uplink}. A link that the owner has closed has no further events. */
    interface Owner {
        /** Returns false if the frame is out of order. */
        boolean onFrame(ServerLink link, Frame frame, int bytes);

        /** The owner must close the link. */
        void onFailed(ServerLink link, String cause);
    }

    private final RemoteHost host;
    private final Link link;
    private Owner owner;
    private String token = "";
    private long askedTick;
    private long seenZxid;
    private boolean closed;

    /** Dials the next server, and asks it for a welcome. */
    ServerLink(RemoteHost host, Link.Dialer dialer, Owner owner, boolean standby) {
        this.host = host;
        this.owner = owner;
        noteQuestion();
        link = dialer.dial(this);
        host.tokens.read(current -> greet(current, standby));
    }

    private void greet(String current, boolean standby) {
        if (closed) {
            return;
        }
        token = current;
        send(new Frame.Hello(
                Frame.PROTOCOL,
                token,
                host.process().application(),
                host.settings.description(),
                host.settings.lease().toNanos(),
                standby));
    }

    private void noteQuestion() {
        askedTick = host.uplink.ticks();
        seenZxid = host.mirror.zxid();
    }

    /** Asks for another welcome, which shows that the server still has a quorum. */
    void askAgain() {
        noteQuestion();
        send(new Frame.Barrier(0));
    }

    long ticksSinceAsked() {
        return host.uplink.ticks() - askedTick;
    }

    /** Returns whether the server lacks a record that this client had seen when it asked. */
    boolean isBehind(Frame.Welcome welcome) {
        return welcome.zxid() < seenZxid;
    }

    boolean usesToken(String current) {
        return token.equals(current);
    }

    String address() {
        return link.address();
    }

    boolean awaitsProcess() {
        return link.awaitsProcess();
    }

    void passTo(Owner next) {
        owner = next;
    }

    void send(Frame frame) {
        send(Frames.encode(frame));
    }

    void send(byte[] frame) {
        link.send(frame);
    }

    void fail(String cause) {
        owner.onFailed(this, cause);
    }

    void close() {
        closed = true;
        link.close();
    }

    @Override
    public void onFrame(byte[] bytes) {
        try {
            Frame frame = Frames.decode(bytes);
            unlessClosed(() -> {
                if (!owner.onFrame(this, frame, bytes.length)) {
                    fail("it sent an unexpected " + frame.getClass().getSimpleName());
                }
            });
        } catch (IOException _) {
            onClosed("it sent a malformed frame. Check that this is a zab server's client port");
        }
    }

    @Override
    public void onClosed(String cause) {
        unlessClosed(() -> fail(cause));
    }

    /** Takes the monitor directly, because queuing with the application's threads could delay a renewal. */
    private void unlessClosed(Runnable action) {
        try {
            synchronized (host.process()) {
                if (!closed) {
                    action.run();
                }
            }
        } catch (RuntimeException | Error e) {
            // The views may be half installed, so the holds must not stay valid.
            host.process().close("the client failed with " + e);
            host.fail(e);
        }
    }
}
