package io.zab.runtime.record;

import io.zab.record.state.RecordState;
import java.util.Collection;

/** Runs the listeners of a record's watches, one at a time, on one thread. */
final class Watches {
    final Worker worker;
    private final RecordHost host;
    private final Collection<Watch> open;
    private final ServedState served;
    private boolean loggedInStep;

    /** @param open a concurrent collection */
    Watches(RecordHost host, String name, String label, Collection<Watch> open, ServedState served) {
        this.host = host;
        this.open = open;
        this.served = served;
        String stall =
                "watch stalled: a listener of " + label + " has not returned %s, so its watches get no further changes";
        this.worker = new Worker(host, name + "-watch", stall, this::step);
    }

    /** Apply thread. */
    void onChange() {
        if (!open.isEmpty()) {
            worker.wake();
        }
    }

    private long step() {
        loggedInStep = false;
        for (Watch watch : open) {
            RecordState head = served.get();
            if (head == null) {
                break;
            }
            watch.report(head, listener -> call(watch, listener));
        }
        return Worker.IDLE;
    }

    private void call(Watch watch, Runnable listener) {
        worker.calls.begin(null, () -> {});
        try {
            listener.run();
        } catch (Throwable thrown) {
            if (!loggedInStep) {
                loggedInStep = true;
                host.scope()
                        .log()
                        .error(
                                "a watch of " + watch.name() + " has missed a change, because its listener or the"
                                        + " entry's decoding threw an exception. It goes on with the next change",
                                thrown);
            }
        } finally {
            worker.calls.end();
        }
    }
}
