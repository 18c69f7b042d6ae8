package io.zab.runtime.request;

import io.zab.runtime.support.Mailbox;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** The default single-threaded callback executor. */
public final class CallbackThread implements Executor, Runnable {
    private final Mailbox<Runnable> tasks = new Mailbox<>();

    @Override
    public void execute(Runnable task) {
        if (!tasks.put(task)) {
            throw new RejectedExecutionException("The node is closed");
        }
    }

    /** Ends the thread after the queued tasks have run. */
    public void close() {
        tasks.close();
    }

    @Override
    public void run() {
        while (!tasks.ended()) {
            // Tasks do not throw, because Callbacks catches the application's exceptions.
            tasks.take().forEach(Runnable::run);
        }
    }
}
