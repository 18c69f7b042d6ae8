package io.zab.recipes.internal.remote;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Link;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.View;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client attached to a server that has a quorum, and owns the link in use. While its server passes no barrier, it
 * asks {@link Standby}, then {@link Dials}, and moves to the first server that passes one.
 */
final class Uplink implements ServerLink.Owner {
    /** A round sets the pace of moves, so that a longer lease does not slow them. A shorter lease replaces it. */
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(6);

    static final int ROUND_TICKS = 24;

    static final int SILENCE_TICKS = ROUND_TICKS / 3;

    /** A link that waits this long for a welcome has failed. */
    static final int WELCOME_TICKS = 2 * ROUND_TICKS;

    private static final int PING_TICKS = 4;
    private static final long WARNING_GAP_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The state of the link in use. A move leads from any state to {@code ATTACHING}, and a failure to {@code CLOSED}. */
    private enum State {
        /** There is no link. */
        CLOSED,
        /** The client awaits its views. */
        ATTACHING,
        /** The views are late, so the client looks for another server. A part of them leads back to {@code ATTACHING}. */
        OVERDUE,
        /** The server passes barriers. */
        ATTACHED,
        /** No barrier has passed lately, so the client looks for another server. One leads back to {@code ATTACHED}. */
        SILENT
    }

    private final RemoteHost host;
    private final Standby standby;
    private final Dials dials;
    private final long leaseNanos;
    private final long tickNanos;

    private State state = State.CLOSED;

    /** The only link whose views count. */
    private @Nullable ServerLink link;

    private List<View> parts = new ArrayList<>();
    private int server;
    private String cluster = "";
    private long identity;
    private long generation;
    private long attachments;
    private int unfinishedAttaches;

    private long ticks;
    private long heardTick;
    private long pingTick;
    private long servedTick;
    private long readyUntil;
    private long nextWarningAt;
    private String problem = "no server has answered yet";
    private boolean refused;
    private boolean wrongCluster;
    private boolean noQuorum;

    Uplink(RemoteHost host, Link.Dialer dialer) {
        this.host = host;
        this.standby = new Standby(host, dialer);
        this.dials = new Dials(host, dialer);
        this.leaseNanos = host.settings.lease().toNanos();
        this.tickNanos = Math.min(leaseNanos, ROUND_NANOS) / ROUND_TICKS;
    }

    boolean isAttached() {
        return state == State.ATTACHED || state == State.SILENT;
    }

    /** While this is false, new commands stay in the client, where their outcome cannot become unknown. */
    boolean isAnswering() {
        return state == State.ATTACHED;
    }

    boolean needsServer() {
        return state != State.ATTACHING && state != State.ATTACHED;
    }

    long ticks() {
        return ticks;
    }

    /** Returns the time on a coarse clock that omits the pauses of this process. */
    long runningNanos() {
        return ticks * tickNanos;
    }

    String problem() {
        return isAnswering() ? "the server is busy" : problem;
    }

    ClientHealth health() {
        boolean ready = host.process().scheduler().now() < readyUntil;
        return new ClientHealth(
                isAttached() && link != null ? link.address() : null,
                ready ? null : problem(),
                refused,
                wrongCluster,
                attachments,
                isAnswering(),
                standby.isReady());
    }

    void send(Frame frame) {
        send(Frames.encode(frame));
    }

    /** Drops the frame unless the client is attached. */
    void send(byte[] frame) {
        if (isAttached() && link != null) {
            link.send(frame);
        }
    }

    void sendBarrier(long number) {
        if (isAttached()) {
            pingTick = ticks;
            send(new Frame.Barrier(number));
        }
    }

    void tick() {
        if (host.isClosed()) {
            return;
        }
        host.process().scheduler().after(tickNanos, this::tick);
        ticks++;
        host.tokens.stopWaiting();
        if (link != null) {
            if (!needsServer() && ticks - heardTick >= (long) SILENCE_TICKS * Math.max(1, unfinishedAttaches)) {
                state = state == State.ATTACHED ? State.SILENT : State.OVERDUE;
                problem = link.address() + " does not answer, or has no quorum";
            }
            if (needsServer() && (ticks - heardTick) * tickNanos > leaseNanos) {
                // The lease has run out. A server that still heard this client would keep its session.
                link.fail("it has not answered for a whole lease");
            } else if (ticks - pingTick >= PING_TICKS) {
                pingTick = ticks;
                link.send(new Frame.Barrier(0));
            }
        }
        dials.tick();
        standby.tick();
        dialIfNeeded();
    }

    void close() {
        dials.closeAll();
        closeLink();
        standby.close();
        readyUntil = 0;
        problem = "the client is closed";
    }

    private void closeLink() {
        if (link != null) {
            link.close();
        }
        link = null;
        parts = new ArrayList<>();
        state = State.CLOSED;
    }

    // ---- Finding a server

    void dialIfNeeded() {
        if (needsServer()) {
            standby.ask();
            if (!standby.hasHeadStart()) {
                dials.dialIfDue(ticks - servedTick, attachments > 0);
            }
        }
    }

    boolean isOtherServerOfCluster(Frame.Welcome welcome) {
        return welcome.server() != server && welcome.cluster().equals(cluster);
    }

    /** Returns whether a server has reported that it has no quorum since this client was last served. */
    boolean foundNoQuorum() {
        return noQuorum;
    }

    boolean foundWrongCluster() {
        return wrongCluster;
    }

    /** Returns whether the client may use this server. If not, it has failed the link or stopped the client. */
    boolean checkCluster(ServerLink candidate, Frame.Welcome welcome) {
        if (attachments > 0 && !welcome.cluster().equals(cluster)) {
            host.stopBecauseReplaced(candidate.address());
            return false;
        }
        wrongCluster = candidate.isBehind(welcome);
        if (wrongCluster) {
            candidate.fail(
                    "its cluster is behind the one that this client has used, so fencing tokens would go back. Check zab.servers, or restart this process");
        }
        return !wrongCluster;
    }

    /** Takes over a link that its owner has given up, and attaches through it. */
    void moveTo(ServerLink next, Frame.Welcome welcome) {
        cluster = welcome.cluster();
        server = welcome.server();
        standby.closeIfAt(server);
        dials.closeAll();
        closeLink();
        link = next;
        next.passTo(this);
        state = State.ATTACHING;
        heardTick = ticks;
        unfinishedAttaches = Math.min(Dials.LINKS_MAX, unfinishedAttaches + 1);
        host.onWelcome(welcome);
        next.send(new Frame.Attach(host.settings.secret(), identity, ++generation));
    }

    /** Fails a link that its server has ended, other than the standby link. */
    void onBye(ServerLink from, Frame.End bye) {
        noQuorum |= bye.obstacle() == Frame.Obstacle.NO_QUORUM;
        refused = bye.reason() == Frame.Reason.REFUSED;
        problem = from.address() + ": " + bye.message();
        from.fail(bye.message());
        if (attachments == 0 && bye.obstacle() == Frame.Obstacle.HELD_UPGRADE) {
            host.onUpgradeHeld(from.address() + ": " + bye.message());
        }
    }

    void reportFailedDial(ServerLink failed, String cause) {
        noteProblem(failed, cause);
        long now = host.process().scheduler().now();
        if (now >= nextWarningAt && (refused || ticks - servedTick > SILENCE_TICKS)) {
            nextWarningAt = now + WARNING_GAP_NANOS;
            LOG.warn("This client has no server, and keeps trying. {}", problem);
        }
    }

    private void noteProblem(ServerLink failed, String cause) {
        // A refusal explains more than another server that is down.
        problem = refused ? problem : failed.address() + ": " + cause;
    }

    // ---- The link in use

    @Override
    public boolean onFrame(ServerLink from, Frame frame, int bytes) {
        switch (frame) {
            case Frame.ToAttached sent when isAttached() -> deliver(sent, bytes);
            case Frame.End bye -> {
                identity += bye.reason() == Frame.Reason.NEW_IDENTITY ? 1 : 0;
                onBye(from, bye);
            }
            case Frame.Part(List<View> views) -> {
                parts.addAll(views);
                if (!isAttached()) {
                    state = State.ATTACHING;
                    heardTick = ticks;
                }
            }
            case Frame.Active(int version) -> host.onActive(version);
            case Frame.Inactive inactive -> host.onInactive(inactive);
            case Frame.Attached full
            when !isAttached() -> {
                LOG.info("Connected to {} as client {}", from.address(), Peers.label(full.client()));
                attachments++;
                unfinishedAttaches = 0;
                standby.postpone();
                onServed();
                host.onAttached(identity, full, withParts(full.views()));
            }
            case Frame.ToAttached _, Frame.Attached _, Frame.Welcome _, Frame.FromClient _ -> {
                return false;
            }
        }
        return true;
    }

    private void deliver(Frame.ToAttached frame, int bytes) {
        switch (frame) {
            case Frame.Update update -> host.mirror.update(update, withParts(update.views()));
            case Frame.Reply(long number, Result result) ->
                host.commands.onOutcome(number, Result.unwrap(result), null);
            case Frame.Rejected rejected -> host.commands.onRejected(rejected);
            case Frame.Answered answered -> {
                host.mirror.advanceTo(answered.zxid());
                host.reads.onAnswered(answered, bytes);
            }
            case Frame.Declined declined -> host.reads.onDeclined(declined);
            case Frame.Passed passed -> {
                onServed();
                host.setLimits(passed.payloadBytesMax(), passed.commandWindowBytes());
                host.mirror.advanceTo(passed.zxid());
                host.reads.onPassed(passed);
                host.commands.pump();
                host.describe();
            }
        }
    }

    private List<View> withParts(List<View> last) {
        List<View> all = parts;
        parts = new ArrayList<>();
        all.addAll(last);
        return all;
    }

    private void onServed() {
        state = State.ATTACHED;
        heardTick = ticks;
        servedTick = ticks;
        readyUntil = host.process().scheduler().now() + ROUND_TICKS * tickNanos;
        refused = false;
        noQuorum = false;
        wrongCluster = false;
        dials.closeAll();
    }

    @Override
    public void onFailed(ServerLink from, String cause) {
        noteProblem(from, cause);
        LOG.info("The connection to {} has ended: {}", from.address(), cause);
        closeLink();
        dialIfNeeded();
    }
}
