package io.zab.recipes.internal.remote;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Link;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.View;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a client attached to a server that has a quorum. While its server passes no barrier, it asks the server of its
 * standby link, then dials further ones, and moves to the first that passes one. The standby link is opened in advance,
 * because the handshakes of all clients of a failed server can take longer than a lease.
 */
final class Uplink {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    /** Time is counted in ticks: this many per lease, or per default lease if that is shorter. */
    private static final int TICKS_PER_LEASE = 24;

    private static final int PING_TICKS = 4;
    private static final int SILENCE_TICKS = TICKS_PER_LEASE / 3;
    private static final int SLOW_DIAL_TICKS = 4;
    private static final int ATTEMPT_TICKS = 2 * TICKS_PER_LEASE;
    private static final int ATTEMPTS_MAX = 10;
    private static final int STANDBY_HEAD_START_TICKS = 4;
    private static final int STANDBY_BACKOFF_TICKS_MAX = 10 * TICKS_PER_LEASE;

    /**
     * So many of the oldest attempts are not dropped for newer ones. All handshakes may be slow, and a balancer may have
     * sent several in a row to a frozen server.
     */
    private static final int ATTEMPTS_KEPT = 6;

    private static final long WARNING_GAP_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final RemoteHost host;
    private final Link.Dialer dialer;
    private final long tickNanos;
    private final List<Attempt> attempts = new ArrayList<>();

    /** The only link whose views count. */
    private @Nullable Attempt chosen;

    /** A link to another server. It is not among the attempts. */
    private @Nullable Attempt standby;

    private long standbyDialTick;
    private int standbyBackoffTicks;
    private boolean readingToken;

    private boolean attached;
    private String cluster = "";
    private long identity;
    private long generation;
    private long attachments;
    private int unfinishedAttaches;

    private long ticks;
    private long heardTick;
    private long pingTick;
    private long dialTick = -SLOW_DIAL_TICKS;
    private long servedTick;
    private long readyUntil;
    private long nextWarningAt;
    private String problem = "no server has answered yet";
    private boolean refused;
    private boolean wrongCluster;

    Uplink(RemoteHost host, Link.Dialer dialer) {
        this.host = host;
        this.dialer = dialer;
        this.tickNanos =
                Math.min(host.settings.lease().toNanos(), ClientSettings.DEFAULT_LEASE.toNanos()) / TICKS_PER_LEASE;
    }

    boolean isAttached() {
        return attached;
    }

    /** While this is false, new commands stay in the client, where their outcome cannot become unknown. */
    boolean isAnswering() {
        return attached && !isSilent();
    }

    private boolean isSilent() {
        return ticks - heardTick >= (long) SILENCE_TICKS * Math.max(1, unfinishedAttaches);
    }

    String problem() {
        return isAnswering() ? "the server is busy" : problem;
    }

    ClientHealth health() {
        boolean ready = host.process().scheduler().now() < readyUntil;
        return new ClientHealth(
                attached && chosen != null ? chosen.link.address() : null,
                ready ? null : problem(),
                refused,
                wrongCluster,
                attachments);
    }

    void send(Frame frame) {
        send(Frames.encode(frame));
    }

    /** Drops the frame unless the client is attached. */
    void send(byte[] frame) {
        if (attached && chosen != null) {
            chosen.link.send(frame);
        }
    }

    void sendBarrier(long number) {
        if (attached) {
            pingTick = ticks;
            send(new Frame.Barrier(number));
        }
    }

    void tick() {
        if (host.isClosed()) {
            return;
        }
        host.process().scheduler().after(tickNanos, this::tick);
        boolean wasSilent = isSilent();
        ticks++;
        if (chosen != null && isSilent() && !wasSilent) {
            problem = chosen.link.address() + " does not answer, or has no quorum";
        }
        if (chosen != null && ticks - pingTick >= PING_TICKS) {
            pingTick = ticks;
            chosen.link.send(Frames.encode(new Frame.Barrier(0)));
        }
        if (!attempts.isEmpty() && ticks - attempts.get(0).askedTick >= ATTEMPT_TICKS) {
            attempts.get(0).fail("it did not answer");
        }
        keepStandby();
        dialIfNeeded();
    }

    private void keepStandby() {
        if (standby == null) {
            if (isAnswering() && ticks >= standbyDialTick) {
                standby = new Attempt(true);
            }
        } else if (ticks - standby.askedTick >= ATTEMPT_TICKS) {
            standby.fail("it did not answer");
        } else if (ticks - standby.askedTick >= TICKS_PER_LEASE && !standby.awaitsWelcome) {
            standby.askAgain();
            dropIfTokenChanged(standby);
        }
    }

    /** The token may be in a file on a stalled disk, so it is read without the monitor that renewals need. */
    private void dropIfTokenChanged(Attempt checked) {
        if (readingToken) {
            return;
        }
        readingToken = true;
        host.dispatchInternal(() -> {
            String current = host.settings.token().get();
            host.process().runLocked(() -> {
                readingToken = false;
                if (checked.equals(standby) && isAnswering() && !checked.token.equals(current)) {
                    checked.drop();
                }
            });
        });
    }

    /** Lets a failover end first, and spreads the handshakes of many clients over a lease. */
    private void postponeStandby() {
        standbyDialTick = ticks + TICKS_PER_LEASE + Math.floorMod(host.settings.processId(), TICKS_PER_LEASE);
        standbyBackoffTicks = 1;
    }

    private boolean needsServer() {
        return chosen == null || isSilent();
    }

    private void dialIfNeeded() {
        if (!needsServer()) {
            return;
        }
        if (standby != null) {
            standby.askAgain();
        }
        if (standby != null && standby.server != 0 && ticks - standby.askedTick < STANDBY_HEAD_START_TICKS) {
            return;
        }
        // Haste pays only while a lease can be saved, or to skip a dead address at the start.
        boolean hurry = ticks - servedTick <= TICKS_PER_LEASE && (attachments > 0 || attempts.isEmpty());
        if (ticks - dialTick >= (hurry ? 1 : SLOW_DIAL_TICKS)
                && attempts.stream().noneMatch(each -> each.link.awaitsProcess())) {
            dialTick = ticks;
            dial();
            // Among many clients, a balancer sends a few to a frozen server time after time.
            if (hurry && attempts.size() > 3 && ticks - servedTick >= 2 * SILENCE_TICKS) {
                dial();
            }
        }
    }

    private void dial() {
        if (attempts.size() == ATTEMPTS_MAX) {
            attempts.get(ATTEMPTS_KEPT).drop();
        }
        attempts.add(new Attempt(false));
    }

    private void onServed() {
        heardTick = ticks;
        servedTick = ticks;
        readyUntil = host.process().scheduler().now() + TICKS_PER_LEASE * tickNanos;
        refused = false;
        wrongCluster = false;
        List.copyOf(attempts).forEach(Attempt::drop);
    }

    private void dropAll() {
        List.copyOf(attempts).forEach(Attempt::drop);
        if (chosen != null) {
            chosen.drop();
        }
    }

    void close() {
        dropAll();
        if (standby != null) {
            standby.drop();
        }
        readyUntil = 0;
        problem = "the client is closed";
    }

    private final class Attempt implements Link.Listener {
        final Link link;
        long askedTick = ticks;

        /** The server's id; 0 until this is a working standby link or the chosen one. */
        int server;

        private final String token = host.settings.token().get();
        private boolean awaitsWelcome = true;
        private long seenBefore = host.mirror.zxid();
        private List<View> parts = new ArrayList<>();
        private boolean dropped;

        Attempt(boolean asStandby) {
            ClientSettings settings = host.settings;
            link = dialer.dial(this);
            link.send(Frames.encode(new Frame.Hello(
                    Frame.PROTOCOL,
                    token,
                    host.process().application(),
                    settings.description(),
                    settings.lease().toNanos(),
                    asStandby)));
        }

        /** Asks the server of the standby link for another welcome, which shows that it still has a quorum. */
        void askAgain() {
            if (!awaitsWelcome) {
                awaitsWelcome = true;
                askedTick = ticks;
                seenBefore = host.mirror.zxid();
                link.send(Frames.encode(new Frame.Barrier(0)));
            }
        }

        @Override
        public void onFrame(byte[] bytes) {
            try {
                Frame frame = Frames.decode(bytes);
                unlessDropped(() -> handle(frame, bytes.length));
            } catch (IOException e) {
                onClosed("it sent a malformed frame. Check that this is a zab server's client port");
            }
        }

        @Override
        public void onClosed(String cause) {
            unlessDropped(() -> fail(cause));
        }

        /** It does not queue with the application's threads, because they could delay a renewal. */
        private void unlessDropped(Runnable action) {
            try {
                synchronized (host.process()) {
                    if (!dropped) {
                        action.run();
                    }
                }
            } catch (RuntimeException | Error e) {
                // The views may be half installed, so the holds must not stay valid.
                host.process().close("the client failed with " + e);
                host.fail(e);
            }
        }

        private void handle(Frame frame, int bytes) {
            if (frame instanceof Frame.Bye bye) {
                onBye(bye);
            } else if (!equals(chosen)) {
                if (frame instanceof Frame.Welcome welcome) {
                    onWelcome(welcome);
                } else {
                    failOn(frame);
                }
            } else if (frame instanceof Frame.Part part) {
                heardTick = attached ? heardTick : ticks;
                parts.addAll(part.views());
            } else if (!attached) {
                if (frame instanceof Frame.Attached full) {
                    onAttached(full);
                } else {
                    failOn(frame);
                }
            } else if (frame instanceof Frame.Update update) {
                host.mirror.update(update, withParts(update.views()));
            } else if (frame instanceof Frame.Reply reply) {
                host.commands.onOutcome(reply.number(), reply.result().value(), null);
            } else if (frame instanceof Frame.Rejected rejected) {
                host.commands.onRejected(rejected);
            } else if (frame instanceof Frame.Answered answered) {
                host.mirror.advanceTo(answered.zxid());
                host.reads.onAnswered(answered, bytes);
            } else if (frame instanceof Frame.Passed passed) {
                onServed();
                host.setLimits(passed.payloadBytesMax(), passed.commandWindowBytes());
                host.mirror.advanceTo(passed.zxid());
                host.reads.onPassed(passed);
                host.commands.pump();
                host.describe();
            } else {
                failOn(frame);
            }
        }

        private List<View> withParts(List<View> last) {
            List<View> all = parts;
            parts = new ArrayList<>();
            all.addAll(last);
            return all;
        }

        private void onWelcome(Frame.Welcome welcome) {
            awaitsWelcome = false;
            if (!equals(standby) || needsServer()) {
                choose(welcome);
            } else if (chosen != null
                    && welcome.server() != chosen.server
                    && welcome.cluster().equals(cluster)) {
                server = welcome.server();
            } else {
                drop();
            }
        }

        private void choose(Frame.Welcome welcome) {
            if (attachments > 0 && !welcome.cluster().equals(cluster)) {
                host.stopBecauseReplaced(link.address());
                return;
            }
            wrongCluster = welcome.zxid() < seenBefore;
            if (wrongCluster) {
                fail(
                        "its cluster is behind the one that this client has used, so fencing tokens would go back. Check zab.servers, or restart this process");
                return;
            }
            cluster = welcome.cluster();
            server = welcome.server();
            if (equals(standby)) {
                standby = null;
            } else if (standby != null && standby.server == server) {
                standby.drop();
            }
            attempts.remove(this);
            dropAll();
            chosen = this;
            heardTick = ticks;
            unfinishedAttaches = Math.min(ATTEMPTS_MAX, unfinishedAttaches + 1);
            host.setLimits(welcome.payloadBytesMax(), welcome.commandWindowBytes());
            link.send(Frames.encode(new Frame.Attach(host.settings.secret(), identity, ++generation)));
        }

        private void onAttached(Frame.Attached full) {
            LOG.info("Connected to {} as client {}", link.address(), Peers.label(full.client()));
            attached = true;
            attachments++;
            unfinishedAttaches = 0;
            postponeStandby();
            onServed();
            host.onAttached(identity, full, withParts(full.views()));
        }

        private void onBye(Frame.Bye bye) {
            if (!equals(standby)) {
                identity += bye.reason() == Frame.Reason.NEW_IDENTITY && equals(chosen) ? 1 : 0;
                refused = bye.reason() == Frame.Reason.REFUSED;
                problem = link.address() + ": " + bye.message();
            }
            fail(bye.message());
            if (attachments == 0 && bye.isForHeldUpgrade()) {
                host.onUpgradeHeld(link.address() + ": " + bye.message());
            }
        }

        private void failOn(Frame frame) {
            fail("it sent an unexpected " + frame.getClass().getSimpleName());
        }

        void fail(String cause) {
            if (!equals(standby) || wrongCluster) {
                report(cause);
            } else if (server == 0 && standbyBackoffTicks > ATTEMPT_TICKS) {
                LOG.warn(
                        "This client cannot open a standby connection, and keeps trying. {}: {}",
                        link.address(),
                        cause);
            }
            drop();
            dialIfNeeded();
        }

        private void report(String cause) {
            // A refusal explains more than another server that is down.
            problem = refused ? problem : link.address() + ": " + cause;
            long now = host.process().scheduler().now();
            if (equals(chosen)) {
                LOG.info("The connection to {} has ended: {}", link.address(), cause);
            } else if (now >= nextWarningAt && (refused || ticks - servedTick > SILENCE_TICKS)) {
                nextWarningAt = now + WARNING_GAP_NANOS;
                LOG.warn("This client has no server, and keeps trying. {}", problem);
            }
        }

        void drop() {
            dropped = true;
            link.close();
            attempts.remove(this);
            if (equals(chosen)) {
                chosen = null;
                attached = false;
            } else if (equals(standby)) {
                standby = null;
                if (server != 0) {
                    postponeStandby();
                } else {
                    // There may be no other server, as behind one forwarded port.
                    standbyBackoffTicks = Math.min(2 * standbyBackoffTicks, STANDBY_BACKOFF_TICKS_MAX);
                    standbyDialTick = Math.max(standbyDialTick, ticks + standbyBackoffTicks);
                }
            }
        }
    }
}
