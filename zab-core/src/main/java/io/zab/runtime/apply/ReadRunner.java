package io.zab.runtime.apply;

import io.zab.Zxid;
import io.zab.protocol.PendingReads;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.request.OpenReads;
import io.zab.runtime.request.PendingRead;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs each read between two transactions once its zxid is applied, and delivers the outcomes in batches. Confined to
 * the apply thread.
 */
public final class ReadRunner {
    private final PendingReads<ApplyWork.Read> waiting = new PendingReads<>();
    private final OpenReads open;
    private final Callbacks callbacks;
    private final Mailbox<Input> protocol;
    private List<PendingRead<?>> decided = new ArrayList<>();
    private List<PendingRead<?>> done = new ArrayList<>();
    private long doneNanos;

    public ReadRunner(OpenReads open, Callbacks callbacks, Mailbox<Input> protocol) {
        this.open = open;
        this.callbacks = callbacks;
        this.protocol = protocol;
    }

    void add(ApplyWork.Read read) {
        waiting.add(read.point(), read);
    }

    /** Releases expired reads. Their zxid may never be applied, for example if it comes from another cluster. */
    void forgetExpired() {
        waiting.removeIf(read -> read.read().isDecided(), read -> done.add(read.read()));
        flush();
    }

    /** Runs the reads whose zxid is at or before {@code applied}. */
    void runThrough(Zxid applied) {
        waiting.runThrough(applied, this::run);
    }

    private void run(ApplyWork.Read next) {
        PendingRead<?> read = next.read();
        long now = System.nanoTime();
        if (!done.isEmpty() && now - doneNanos >= Completions.TOGETHER_NANOS) {
            flush();
        }
        if (done.isEmpty()) {
            doneNanos = now;
        }
        if (read.run(next.point())) {
            open.remove(read);
            decided.add(read);
        }
        done.add(read);
        if (done.size() >= Completions.TOGETHER_MAX) {
            flush();
        }
    }

    /** Delivers the collected outcomes and reports them to the protocol. */
    void flush() {
        if (done.isEmpty()) {
            return;
        }
        List<PendingRead<?>> ran = done;
        callbacks.markDone(ran);
        if (!decided.isEmpty()) {
            callbacks.deliver(decided);
            decided = new ArrayList<>();
        }
        protocol.put(peer -> peer.barriersDone(ran));
        done = new ArrayList<>();
    }
}
