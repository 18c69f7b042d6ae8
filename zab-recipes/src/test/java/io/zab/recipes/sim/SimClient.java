package io.zab.recipes.sim;

import io.zab.recipes.internal.format.Link;
import io.zab.recipes.internal.node.gateway.Rights;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.internal.remote.ClientSettings;
import io.zab.recipes.internal.remote.Pipe;
import io.zab.recipes.internal.remote.RemoteHost;
import java.util.List;
import java.util.UUID;

/**
 * A client without a node. It has the clock, the pauses and the lifetime of one simulated process, and reaches the
 * gateways of all processes through links that delay, freeze and break.
 */
final class SimClient {
    static final Rights RIGHTS = new Rights("all", List.of(Rights.ANY), List.of(), Rights.DEFAULT_CONNECTIONS_MAX);

    private static final long HOP_NANOS = 300_000;

    final RemoteHost host;
    private final RecipeRun run;
    private final SimNode home;

    SimClient(RecipeRun run, SimNode home, RecipeHost.Settings settings) {
        this.run = run;
        this.home = home;
        host = new RemoteHost(
                home,
                this::dial,
                new ClientSettings(
                        () -> "token",
                        new UUID(0, run.random.nextLong()),
                        settings.processId(),
                        settings.lease(),
                        settings.proposeTimeout(),
                        false,
                        ""));
        host.engine().process().observe(new StateListener() {
            @Override
            public void afterRecord() {
                run.guarded(() -> run.clients.checkViews(home, host));
            }

            @Override
            public void afterRestore() {
                run.clients.onAttached(home, host);
                afterRecord();
            }
        });
    }

    private Link dial(Link.Listener listener) {
        SimNode server = run.openNodes().isEmpty() ? home : run.pick(run.openNodes());
        Pipe up = new Pipe(server.toString());
        Pipe down = new Pipe("the client in " + home);
        down.receiver = listener;
        up.receiver = server.gateway().accept(down);
        carry(up, server);
        carry(down, home);
        disturbLater(up, down, server);
        return up;
    }

    private void carry(Pipe pipe, SimNode to) {
        pipe.onQueued = () -> {
            if (run.isLoaded() && run.oneIn(150)) {
                freeze(pipe, to);
            }
            to.after(run.random.nextLong(HOP_NANOS), pipe::deliver);
        };
    }

    private void freeze(Pipe pipe, SimNode to) {
        pipe.held = true;
        to.after(run.upToLeases(2), () -> {
            pipe.held = false;
            drain(pipe, to);
        });
    }

    private void drain(Pipe pipe, SimNode to) {
        if (pipe.deliver()) {
            to.after(run.random.nextLong(HOP_NANOS), () -> drain(pipe, to));
        }
    }

    private void disturbLater(Pipe up, Pipe down, SimNode server) {
        home.after(run.random.nextLong(run.leaseNanos() / 2), () -> {
            if (up.isClosed()) {
                return;
            }
            if (!server.isAlive() || (run.isLoaded() && run.oneIn(down.held || up.held ? 2 : 10))) {
                // The client's last frames may still reach the old server.
                down.reset();
            } else {
                disturbLater(up, down, server);
            }
        });
    }
}
