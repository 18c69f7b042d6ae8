package io.zab.runtime.record;

import io.zab.record.state.RecordState;
import java.util.ArrayList;
import java.util.List;

/** Runs the listeners of a record's watches, one at a time, on one thread. */
final class Watches {
    /** So many watches get their first report before the others get their changes again. */
    private static final int STARTS_PER_STEP = 64;

    final Worker worker;
    private final RecordHost host;
    private final OpenWatches open;
    private final ServedState served;
    private final ChangeIndex<Watch> index = new ChangeIndex<>();
    private final List<Watch> starting = new ArrayList<>();

    /** The state that all indexed watches have reported. */
    private RecordState reported = RecordState.EMPTY;

    private boolean loggedInStep;

    Watches(RecordHost host, String name, String label, OpenWatches open, ServedState served) {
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
        for (Watch watch = open.pollClosed(); watch != null; watch = open.pollClosed()) {
            index.remove(watch);
            starting.remove(watch);
        }
        while (starting.size() < STARTS_PER_STEP && open.pollOpened() instanceof Watch opened) {
            starting.add(opened);
        }
        RecordState head =
                served.get(); // It is read after them, so that none begins with a state from before its call.
        if (head == null) {
            return Worker.IDLE;
        }
        for (Watch watch : index.affectedBy(reported, head)) {
            watch.report(reported, head, listener -> call(watch, listener));
        }
        reported = index.isEmpty() && starting.isEmpty() ? RecordState.EMPTY : head;
        for (Watch watch : starting) {
            index.add(watch, List.of(watch.target()));
            watch.report(RecordState.EMPTY, head, listener -> call(watch, listener));
        }
        boolean more = starting.size() == STARTS_PER_STEP;
        starting.clear();
        return more ? 0 : Worker.IDLE;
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
