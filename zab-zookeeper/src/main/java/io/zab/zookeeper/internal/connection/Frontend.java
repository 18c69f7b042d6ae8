package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.ZkConnection;
import io.zab.zookeeper.ZkStatus;
import io.zab.zookeeper.internal.session.Host;
import io.zab.zookeeper.internal.session.LeaderDuties;
import io.zab.zookeeper.internal.session.OwnedSession;
import io.zab.zookeeper.internal.session.SessionOwner;
import io.zab.zookeeper.internal.session.Timing;
import io.zab.zookeeper.internal.state.AppliedCommand;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.tree.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One node's server without its sockets and thread. It follows the log in order, and does not read the newest
 * state, so that every event precedes the replies that show its change. Call {@link #flush} after each batch of events.
 */
public final class Frontend {
    private final Host host;
    private final ServerSettings settings;
    private final FourLetterHandler words;
    private final Watches watches = new Watches();
    private final Counters counters = new Counters();
    private final Connections connections;
    private final Handshakes handshakes = new Handshakes(this);
    private final ClientMemory memory = new ClientMemory(this, watches);
    private final LowDisk lowDisk = new LowDisk(this);
    private final SessionOwner owner;
    private final TreeLimit treeLimit;
    private final Turns turns;
    private final Listings listings;
    private final Reads reads;
    private final Warnings warnings;
    private long now;
    private boolean writeEnded;
    private boolean admitting = true;
    private int requestBytesMax = Connection.FRAME_BYTES_MAX;

    public Frontend(Host host, ServerSettings settings, FourLetterHandler words) {
        this.host = host;
        this.settings = settings;
        this.words = words;
        this.connections = new Connections(host, settings, watches);
        this.owner = new SessionOwner(host, settings.timing(), settings.peer(), this::onBarrier);
        this.treeLimit = new TreeLimit(host, settings.treeBytesMax());
        this.turns = new Turns(host);
        this.listings = new Listings(settings.clientBytesMax() / 8);
        this.reads = new Reads(owner::state, watches, listings);
        this.warnings = new Warnings(host);
        this.now = host.nanoTime();
    }

    // ---- Events

    /** Returns the connection for a new socket. It is already closed if it exceeds a limit. */
    public Connection accept(ClientChannel channel) {
        advance();
        Connection connection = new Connection(this, channel);
        connections.add(connection);
        return connection;
    }

    /** Reads the clock. To be called before a batch of commands and completions. */
    public void advance() {
        now = owner.advance();
    }

    public void onApplied(AppliedCommand applied) {
        Command command = applied.command();
        Pipeline caller = callerOf(applied);
        if (caller != null && command instanceof Command.FromClient request) {
            caller.beforeApplied(request.sequence());
        }
        owner.setState(applied.state());
        treeLimit.warnIfNear(applied.state().tree().index().bytes());
        for (Change change : applied.changes()) {
            watches.fire(change, applied.state().zxid());
            memory.enforceLimit();
        }
        if (command instanceof Command.Write write) {
            lowDisk.onApplied(write.request());
        }
        if (caller != null) {
            if (applied.treeFull()) {
                warnings.warn("Refused a ZooKeeper write because the tree would exceed " + settings.treeBytesMax()
                        + " bytes. Delete nodes, or raise " + host.nameSettings("treeBytesMax and the heap")
                        + " on all nodes");
            }
            caller.afterApplied(applied.reply(), command instanceof Command.Close);
        }
        owner.afterApplied(applied);
        if (command instanceof Command.Claim claim && claim.owner() == owner.id()) {
            handshakes.onApplied(claim, applied.reply().error());
        }
    }

    /** Returns the requests of the connection that sent the command, if that is still open on this node. */
    private @Nullable Pipeline callerOf(AppliedCommand applied) {
        if (applied.command() instanceof Command.FromClient request) {
            OwnedSession session = owner.session(request.session());
            if (session != null
                    && session.generation() == request.generation()
                    && session.attachment() instanceof Connection connection) {
                return connection.pipeline();
            }
        }
        return null;
    }

    /** Resets the state. Every connection closes because it has missed events; its client sets its watches again. */
    public void onRestored(State state) {
        closeAll("this node has skipped changes of the tree");
        listings.clear();
        owner.restore(state);
    }

    /** The node may have capacity for writes again. */
    public void onCapacity() {
        connections.onCapacity();
    }

    void onWriteEnded(int work) {
        owner.window().remove(work);
        writeEnded = true;
    }

    private void onBarrier() {
        connections.onBarrier();
        handshakes.proceedAll();
    }

    /** Returns the number that identifies this process as the owner of sessions. Any thread may call it. */
    public long ownerId() {
        return owner.id();
    }

    public boolean hasWatches() {
        return watches.size() > 0;
    }

    public LeaderDuties leader() {
        return owner.leader();
    }

    /** To be called every {@link Timing#tick}, or every {@link Timing#idleTick} while the server is idle. */
    public void tick() {
        advance();
        owner.tick();
        handshakes.proceedAll();
        connections.onCapacity();
        connections.tick();
        memory.tick();
        listings.clear();
    }

    /** After a tick, returns whether the next may wait for {@link Timing#idleTick}, unless an event comes first. */
    public boolean isIdle() {
        return connections.size() == 0 && owner.isIdle();
    }

    /** Sends what the last events have queued. Returns true if {@link #resume} must be called soon. */
    public boolean flush() {
        if (writeEnded) {
            writeEnded = false;
            connections.onCapacity();
        }
        connections.flush();
        memory.advanceLines();
        return connections.hasWorkLeft() || turns.anyWaits();
    }

    /** Starts the next turn, which continues the connections that had to stop. Poll the sockets first. */
    public void resume() {
        advance();
        turns.next();
        connections.resume();
    }

    /** Sets whether handshakes are accepted. They are not while this node waits for an import. */
    public void setAdmitting(boolean admit) {
        admitting = admit;
    }

    /** Sets the longest request of a session. To be called before the first connection. */
    public void setRequestBytesMax(int bytes) {
        requestBytesMax = bytes;
    }

    int requestBytesMax() {
        return requestBytesMax;
    }

    /** Logs a problem that a client can repeat at will, at a limited rate. */
    public void warn(String message) {
        warnings.warn(message);
    }

    public void closeAll(String reason) {
        connections.all().forEach(connection -> connection.close(reason));
    }

    // ---- Monitoring

    public ZkStatus status() {
        State state = state();
        return new ZkStatus(
                host.epoch() != 0 && admitting && state.imports().running() == null,
                state.zxid(),
                state.tree().size(),
                state.tree().index().ephemeralCount(),
                state.tree().index().bytes(),
                state.sessions().byId().size(),
                owner.sessionCount(),
                connections.size(),
                watches.size(),
                watches.paths(),
                memory.bytes(),
                counters.outstanding,
                counters.received,
                counters.sent,
                counters.latency.min(),
                counters.latency.mean(),
                counters.latency.max());
    }

    public List<ZkConnection> describeConnections() {
        return connections.all().stream().map(Frontend::describe).toList();
    }

    private static ZkConnection describe(Connection connection) {
        Pipeline pipeline = connection.pipeline();
        return new ZkConnection(
                connection.channel.remoteAddress(),
                connection.channel.isSecure(),
                pipeline == null ? 0 : pipeline.session().id(),
                Duration.ofNanos(pipeline == null ? 0 : pipeline.session().timeout()),
                Instant.ofEpochMilli(connection.establishedMillis),
                connection.watches.size(),
                pipeline == null ? 0 : pipeline.size(),
                connection.received,
                connection.sent);
    }

    // ---- Parts

    /** Returns the state after the last command. */
    public State state() {
        return owner.state();
    }

    /** Returns whether a new client should try another node at once. During an election it waits instead. */
    boolean rejectsHandshakes() {
        return !admitting || state().imports().running() != null || (owner.isCutOff() && host.epoch() == 0);
    }

    long now() {
        return now;
    }

    Host host() {
        return host;
    }

    ServerSettings settings() {
        return settings;
    }

    FourLetterHandler words() {
        return words;
    }

    SessionOwner owner() {
        return owner;
    }

    Connections connections() {
        return connections;
    }

    ClientMemory memory() {
        return memory;
    }

    LowDisk lowDisk() {
        return lowDisk;
    }

    Handshakes handshakes() {
        return handshakes;
    }

    TreeLimit treeLimit() {
        return treeLimit;
    }

    Turns turns() {
        return turns;
    }

    Reads reads() {
        return reads;
    }

    Counters counters() {
        return counters;
    }
}
