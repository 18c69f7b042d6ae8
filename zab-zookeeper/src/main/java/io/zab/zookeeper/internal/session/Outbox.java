package io.zab.zookeeper.internal.session;

import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.CommandFormat;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Proposes the server's own commands. It uses a part of the control lane, which the recipes need too. */
public final class Outbox {
    private static final int IN_FLIGHT_MAX = 256;

    /** The command is built when its turn comes, and is null if it is no longer needed. */
    private record Entry(Supplier<@Nullable Command> command, Consumer<Host.Outcome> done) {}

    private final Host host;
    private final ArrayDeque<Entry> forClients = new ArrayDeque<>();
    private final ArrayDeque<Entry> background = new ArrayDeque<>();
    private int inFlight;

    Outbox(Host host) {
        this.host = host;
    }

    /** Proposes at once. The caller has at most one such command in flight per owner. */
    void sendNow(Command command, Consumer<Host.Outcome> done) {
        inFlight++;
        host.control(CommandFormat.encode(command), outcome -> {
            inFlight--;
            done.accept(outcome);
            drain();
        });
    }

    /** Queues a command that a client waits for. If it turns out null, {@code done} is not called. */
    public void send(Supplier<@Nullable Command> command, Consumer<Host.Outcome> done) {
        forClients.add(new Entry(command, done));
        drain();
    }

    /** Like {@link #send}, behind the commands that clients wait for. */
    void sendInBackground(Supplier<@Nullable Command> command, Consumer<Host.Outcome> done) {
        background.add(new Entry(command, done));
        drain();
    }

    /** Returns the number of commands that are queued or in flight. */
    public int size() {
        return inFlight + forClients.size() + background.size();
    }

    public int queuedForClients() {
        return forClients.size();
    }

    private void drain() {
        while (inFlight < IN_FLIGHT_MAX && !(forClients.isEmpty() && background.isEmpty())) {
            Entry entry = forClients.isEmpty() ? background.removeFirst() : forClients.removeFirst();
            Command command = entry.command().get();
            if (command != null) {
                sendNow(command, entry.done());
            }
        }
    }
}
