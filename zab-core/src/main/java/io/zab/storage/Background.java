package io.zab.storage;

import java.io.IOException;

/** Runs a store's {@link Housekeeping} beside the log thread. The runtime uses a thread, and the simulator events. */
public interface Background {
    /** Runs all steps at once, on the calling thread. */
    Background INLINE = Steps::runAll;

    /** The queued steps of a store. */
    interface Steps {
        /**
         * Runs the next step, and returns false if there was none. The store reports a failure again at its next call.
         */
        boolean runNext() throws IOException;

        default void runAll() throws IOException {
            boolean more = true;
            while (more) {
                more = runNext();
            }
        }
    }

    /**
     * Starts running {@code steps} until none is left. The log thread calls this when work arrives after that point.
     */
    void start(Steps steps) throws IOException;

    /** Called when the store closes. No step is running or left. */
    default void close() {}
}
