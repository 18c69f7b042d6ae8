package io.zab.recipes.sim;

import io.zab.concurrent.StageExecutor;
import io.zab.recipes.internal.DispatchingStages;
import io.zab.recipes.internal.format.Link;
import io.zab.recipes.internal.node.gateway.Rights;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.Platform;
import io.zab.recipes.internal.remote.ClientSettings;
import io.zab.recipes.internal.remote.Pipe;
import io.zab.recipes.internal.remote.RemoteHost;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** A client process in a {@link LoadRun}. It has the default settings, and links of limited bandwidth to one server. */
final class LoadClient implements Platform {
    static final Duration PROPOSE_TIMEOUT = Duration.ofSeconds(10);

    private static final long HOP_NANOS = 200_000;
    /** A scaled link of 1 Gbit/s. */
    private static final long BYTE_NANOS = 8 * LoadRun.SCALE;

    final Engine zab;

    /** Whether the client has stopped reading from its links. It still writes. */
    boolean deaf;

    private final LoadRun run;
    private final LoadNode server;
    private long polls;

    LoadClient(LoadRun run, LoadNode server, String token) {
        this.run = run;
        this.server = server;
        RemoteHost host = new RemoteHost(
                this,
                this::dial,
                new ClientSettings(
                        () -> token,
                        new UUID(0, run.random.nextLong()),
                        run.random.nextLong(),
                        ClientSettings.DEFAULT_LEASE,
                        PROPOSE_TIMEOUT,
                        false,
                        ""));
        zab = host.engine();
        host.start();
    }

    static Rights rightsOf(String token) {
        return new Rights(token, List.of(Rights.ANY), List.of(), Rights.DEFAULT_CONNECTIONS_MAX);
    }

    private Link dial(Link.Listener listener) {
        Pipe up = new Pipe("peer " + server.id());
        Pipe down = new Pipe("a client");
        down.receiver = listener;
        up.receiver = server.gateway.accept(down);
        new Wire(up, () -> false, _ -> {});
        new Wire(down, () -> deaf, server::onSent);
        return up;
    }

    /** Carries the frames of a pipe one after the other. */
    private final class Wire {
        private long queuedBytes;
        private long freeAt;

        Wire(Pipe pipe, BooleanSupplier blocked, LongConsumer onSent) {
            pipe.onQueued = () -> {
                long bytes = pipe.queuedBytes() + pipe.deliveredBytes - queuedBytes;
                queuedBytes += bytes;
                onSent.accept(bytes);
                freeAt = Math.max(freeAt, run.now()) + bytes * BYTE_NANOS;
                run.after(freeAt - run.now() + HOP_NANOS, () -> {
                    pipe.held = blocked.getAsBoolean();
                    pipe.deliver();
                });
            };
        }
    }

    @Override
    public long nanoTime() {
        return run.now();
    }

    @Override
    public long wallMillis() {
        return run.wallMillis();
    }

    @Override
    public void dispatch(Runnable task) {
        run.after(1, task);
    }

    @Override
    public StageExecutor stageExecutor() {
        return new DispatchingStages(this);
    }

    @Override
    public void wakeUp() {
        pollAfter(1);
    }

    private void pollAfter(long nanos) {
        long poll = ++polls;
        run.after(nanos, () -> {
            long wait = poll == polls ? zab.process().poll() : 0;
            if (poll == polls) {
                pollAfter(Math.max(1, wait));
            }
        });
    }
}
