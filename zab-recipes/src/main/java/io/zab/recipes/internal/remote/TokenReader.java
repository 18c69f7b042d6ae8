package io.zab.recipes.internal.remote;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a client's token without the monitor that renewals need, because it may be in a file on a stalled disk. */
final class TokenReader {
    private final RemoteHost host;
    private List<Consumer<String>> waiting = new ArrayList<>();
    private String last;
    private boolean used;
    private boolean reading;

    TokenReader(RemoteHost host, String first) {
        this.host = host;
        this.last = first;
    }

    /** Passes the current token to the action, under the monitor. The first link gets it at once, from the start's read. */
    void read(Consumer<String> action) {
        if (!used) {
            used = true;
            action.accept(last);
            return;
        }
        waiting.add(action);
        if (!reading) {
            reading = true;
            host.dispatchInternal(() -> {
                String current = null;
                try {
                    current = host.settings.token().get();
                } finally {
                    onRead(current);
                }
            });
        }
    }

    /** @param current null if the read has failed */
    private void onRead(@Nullable String current) {
        host.process().runLocked(() -> {
            reading = false;
            last = Objects.requireNonNullElse(current, last);
            stopWaiting();
        });
    }

    /** Passes the last known token to the waiting actions. Each tick calls this, so a slow read delays no failover. */
    void stopWaiting() {
        List<Consumer<String>> due = waiting;
        waiting = new ArrayList<>();
        due.forEach(action -> action.accept(last));
    }
}
