package io.zab.recipes.internal.remote;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.concurrent.LogQueue;
import io.zab.concurrent.Waiting;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.internal.format.Link;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.RecipeThreads;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs an {@link Engine} in a client, as {@code RecipeMount} does on a node. Thread-safe. */
public final class RemoteRecipes extends RecipeThreads implements AutoCloseable {
    private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RemoteHost host;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final AtomicBoolean closed = new AtomicBoolean();

    public RemoteRecipes(CoordinationOptions options, Link.Dialer dialer, ClientSettings settings) {
        super(options);
        host = new RemoteHost(this, dialer, settings);
        identify(host.engine().process());
    }

    public void start() {
        host.start();
        startTimer("zab-client-recipes");
    }

    @Override
    public Engine engine() {
        return host.engine();
    }

    public ClientHealth health() {
        return host.health();
    }

    /** Returns why the client has stopped for good, or null while it runs. */
    public @Nullable String stopReason() {
        Throwable cause = failure.get();
        return cause != null ? "the client has failed with " + cause : closed.get() ? "the client is closed" : null;
    }

    @Override
    public void fail(Throwable cause) {
        if (failure.compareAndSet(null, cause)) {
            post(() -> {
                engine().process().close("the client has failed with " + cause);
                host.close();
            });
            LogQueue.urgently(
                    () -> LOG.error("The client has stopped, and its holds are lost. Restart the process", cause));
        }
    }

    /** Frees the holds if a server confirms that within a second. Otherwise they expire. Idempotent. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            try {
                endSession("the client is closed");
                // The stop of the background work may have waited for the cluster in vain already.
                if (!engine().process().outbox().isUnanswered()) {
                    Waiting.uninterruptibly(System.nanoTime() + FLUSH_NANOS, this::awaitCommands);
                }
            } finally {
                host.close();
                stopThreads();
            }
        }
    }

    private boolean awaitCommands(long nanos) throws InterruptedException {
        long until = System.nanoTime() + nanos;
        while (host.hasPendingCommands() && until - System.nanoTime() > 0) {
            Thread.sleep(1);
        }
        return !host.hasPendingCommands();
    }
}
