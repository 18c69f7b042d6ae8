package io.zab.runtime.record;

import io.zab.ZabException;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.request.PendingAnswer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** The permits of a record's updates or waiters, and those calls that their worker has not taken yet. Thread-safe. */
final class OpenCalls<C extends PendingAnswer> {
    final Queue<C> arrivals = new ConcurrentLinkedQueue<>();
    private final RecordHost host;
    private final String what;
    private final Permits permits;
    private volatile boolean closed;
    private volatile boolean hasFailed;

    /** @param what names the calls, such as "updates of the record "shop"" */
    OpenCalls(RecordHost host, String what) {
        this.host = host;
        this.what = what;
        this.permits = new Permits(host.requestsMax(), 0);
        host.callbacks().deadlines().addCheck(_ -> {
            if (hasFailed) {
                hasFailed = false;
                arrivals.removeIf(PendingAnswer::isDecided); // A worker that takes none would let them pile up.
            }
        });
    }

    /** Queues the call, or returns the exception to fail it with, whose message begins with the prefix. */
    @Nullable
    ZabException admit(C call, String prefix) {
        ZabException refusal = closed
                ? host.exceptions().closed(prefix, host.scope().stop().describeFailure())
                : host.admit(call, permits, what, prefix);
        if (refusal == null) {
            arrivals.add(call);
        }
        return refusal;
    }

    void release(boolean failed) {
        permits.release(0, 0, 1);
        if (failed) {
            hasFailed = true;
        }
        if (closed) {
            host.scope().board().publishChange();
        }
    }

    /** Refuses further calls. */
    void close() {
        closed = true;
        permits.close();
    }

    boolean isEmpty() {
        return permits.localReads() == 0;
    }
}
