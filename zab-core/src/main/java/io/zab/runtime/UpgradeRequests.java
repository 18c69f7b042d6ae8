package io.zab.runtime;

import io.zab.NodeClosedException;
import io.zab.OutcomeUnknownException;
import io.zab.OverloadedException;
import io.zab.concurrent.Pinned;
import io.zab.concurrent.ZabFuture;
import io.zab.protocol.control.Control;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.Nanos;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes the requests to finish an upgrade to {@link Control}, and completes their futures. Thread-safe. */
final class UpgradeRequests {
    private static final int OPEN_MAX = 64;

    private final Set<ZabFuture<@Nullable Void>> open = new HashSet<>();
    private final Control control;
    private final Mailbox<Input> mailbox;
    private final Callbacks callbacks;

    UpgradeRequests(Control control, Mailbox<Input> mailbox, Callbacks callbacks) {
        this.control = control;
        this.mailbox = mailbox;
        this.callbacks = callbacks;
    }

    List<String> pending() {
        return control.pendingUpgrade();
    }

    boolean isHeld() {
        return control.isUpgradeHeld();
    }

    CompletableFuture<@Nullable Void> finish(Duration deadline) {
        return Pinned.callLocked(this, () -> {
            if (open.size() >= OPEN_MAX) {
                return ZabFuture.<@Nullable Void>failed(new OverloadedException(
                        "Not applied: " + OPEN_MAX + " requests to finish the upgrade are running. Wait for them"));
            }
            long until = Nanos.until(deadline);
            ZabFuture<@Nullable Void> future = new ZabFuture<>(callbacks.stages());
            if (!mailbox.put(_ -> control.finishUpgrade(until, obstacles -> complete(future, obstacles)))) {
                return ZabFuture.<@Nullable Void>failed(new NodeClosedException("Not applied: the node has stopped"));
            }
            open.add(future);
            return future;
        });
    }

    /** Call this after the mailbox is closed. */
    synchronized void close() {
        for (ZabFuture<@Nullable Void> future : List.copyOf(open)) {
            complete(future, List.of("the node has stopped"));
        }
    }

    private synchronized void complete(ZabFuture<@Nullable Void> future, List<String> obstacles) {
        open.remove(future);
        if (obstacles.isEmpty()) {
            callbacks.complete(future, null);
        } else {
            callbacks.fail(
                    future,
                    new OutcomeUnknownException("The upgrade is not finished: " + String.join("; ", obstacles)
                            + ". Some steps may have taken effect. It is safe to repeat the request"));
        }
    }
}
