package io.zab.runtime;

import io.zab.Reason;
import io.zab.ZabException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Why and that the node ends. Given by any thread, once; obeyed by the protocol thread. */
final class StopSignal implements FatalErrorHandler {
    /**
     * The end of a node.
     *
     * @param what what has stopped it, as part of a sentence; null if the application closed it
     * @param failure the same as a whole, which says whom it has stopped; null if the application closed it
     */
    record Stop(
            Reason reason, @Nullable String what, @Nullable Throwable failure) {}

    private final Mailbox<Input> mailbox;
    private final String named;
    private final NodeLog log;
    private final AtomicReference<@Nullable Stop> stop = new AtomicReference<>();
    private final Stop speechless;

    StopSignal(Mailbox<Input> mailbox, String named, NodeLog log) {
        this.mailbox = mailbox;
        this.named = named;
        this.log = log;
        String what = "this process is out of memory, even for saying where. The data is intact. Give it more (-Xmx)";
        this.speechless = new Stop(Reason.OUT_OF_MEMORY, what, new ZabException(named + " has stopped: " + what));
    }

    /** The application closes the node. */
    void close() {
        give(new Stop(Reason.CLOSED, null, null));
    }

    @Override
    public void stop(Reason reason, String what, @Nullable Throwable cause) {
        if (cause instanceof OutOfMemoryError && reason != Reason.OUT_OF_MEMORY) {
            // Whatever it has hit first is not to blame.
            stop(
                    Reason.OUT_OF_MEMORY,
                    "this process is out of memory: " + cause
                            + ". The data is intact. Give it more (-Xmx), or keep less in it,"
                            + " and start it again: other threads may have ended, too. It was noticed here: " + what,
                    cause);
        } else if (give(new Stop(reason, what, new ZabException(named + " has stopped: " + what, cause)))) {
            log.fatal("stopped, reason=" + reason + ": " + what, cause);
        } else {
            log.debug("failed after it was stopped: {}", what);
        }
    }

    /**
     * One that the node cannot go on without ends. Somebody has said why before, unless there was no memory for the words: these were made beforehand. The protocol thread sees them in
     * its next round.
     */
    void threadEnds() {
        stop.compareAndSet(null, speechless);
    }

    private boolean give(Stop why) {
        boolean first = stop.compareAndSet(null, why);
        if (first) {
            // Wakes the protocol thread; if the mailbox takes nothing any more, that has ended.
            mailbox.put(nobody -> {});
        }
        return first;
    }

    /** Null as long as the node goes on. */
    @Nullable
    Stop get() {
        return stop.get();
    }

    /** What has stopped the node, as part of a sentence; null if it has not stopped by itself. */
    @Nullable
    String what() {
        Stop why = stop.get();
        return why == null ? null : why.what();
    }

    /** Why the node has stopped by itself, null if it has not. */
    @Nullable
    Throwable failure() {
        Stop why = stop.get();
        return why == null ? null : why.failure();
    }
}
