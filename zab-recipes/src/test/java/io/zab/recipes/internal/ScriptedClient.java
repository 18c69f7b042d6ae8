package io.zab.recipes.internal;

import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Link;
import io.zab.recipes.internal.node.gateway.Gateway;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.remote.ClientSettings;
import io.zab.recipes.internal.remote.ClientViews;
import io.zab.recipes.internal.remote.Pipe;
import io.zab.recipes.internal.remote.RemoteHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/** A client of a {@link ScriptedCluster}. It uses the wall clock and the callback queue of one node. */
public final class ScriptedClient {
    public record Wire(Pipe up, Pipe down) {
        public void hold() {
            up.held = true;
            down.held = true;
        }

        public void reset() {
            up.reset();
            down.reset();
        }
    }

    public final RemoteHost host;
    public final Engine zab;
    public String token;

    public int tokenReadsUnderMonitor;

    /** The gateway that it dials next. */
    public Supplier<Gateway> server;

    /** Its latest link that was not opened as a standby. */
    public Wire wire;

    /** The gateway of its next standby link. If it is null, no server answers that link. */
    public Supplier<Gateway> standbyServer;

    public final List<Wire> standbys = new ArrayList<>();

    /** True: it neither runs nor receives. */
    public boolean paused;

    /** The protocol version that its next hello names. */
    public int protocol = Frame.PROTOCOL;

    private final List<Wire> wires = new ArrayList<>();

    ScriptedClient(ScriptedCluster.Node node, String firstToken, long process) {
        this(node, firstToken, process, ScriptedCluster.LEASE);
    }

    ScriptedClient(ScriptedCluster.Node node, String firstToken, long process, Duration lease) {
        token = firstToken;
        server = node::gateway;
        host = new RemoteHost(
                node,
                this::dial,
                new ClientSettings(
                        this::readToken,
                        new UUID(0, process),
                        process << 32,
                        lease,
                        Duration.ofSeconds(10),
                        false,
                        firstToken.equals("any") ? "" : "host 1.0"));
        zab = host.engine();
    }

    private String readToken() {
        tokenReadsUnderMonitor += zab != null && Thread.holdsLock(zab.process()) ? 1 : 0;
        return token;
    }

    private Link dial(Link.Listener listener) {
        Wire dialed = new Wire(new Pipe("server"), new Pipe("client"));
        boolean standby = ClientViews.hasServer(host);
        if (!standby) {
            wire = dialed;
        } else if (standbyServer == null) {
            return dialed.up;
        } else {
            standbys.add(dialed);
        }
        dialed.up.receiver = (standby ? standbyServer : server).get().accept(dialed.down);
        dialed.up.protocol = protocol;
        dialed.down.receiver = listener;
        wires.add(dialed);
        return dialed.up;
    }

    /** Returns whether it did anything. */
    boolean step() {
        if (paused) {
            return false;
        }
        zab.process().poll();
        boolean busy = false;
        for (Wire each : List.copyOf(wires)) {
            if (each.up.deliver() || each.down.deliver()) {
                busy = true;
            } else if (each.up.isClosed() && each.down.isClosed() && !each.up.held && !each.down.held) {
                wires.remove(each);
            }
        }
        return busy;
    }
}
