package io.zab.examples.processes;

import io.zab.NodeClosedException;
import io.zab.ZabException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The threads of a {@link RecipeNode}. They end with the process, which the test ends at its deadline. */
final class Background {
    interface Step {
        void run() throws Exception;
    }

    private Background() {}

    static void run(String name, Step step) {
        Thread thread = new Thread(
                () -> {
                    try {
                        step.run();
                    } catch (Exception | Error e) {
                        e.printStackTrace();
                        Event.emit(Event.Kind.ERROR, name, e);
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Repeats a step with a gap in between, also after the failures that a fault may cause. */
    static void repeat(String name, long gapMillis, Step step) {
        run(name, () -> {
            while (true) {
                attempt(step);
                pace(gapMillis);
            }
        });
    }

    /** Runs a step, and returns false if it failed in a way that a fault may cause. */
    static boolean attempt(Step step) throws Exception {
        try {
            step.run();
            return true;
        } catch (ExecutionException | ZabException e) {
            Throwable failure = e instanceof ExecutionException ? e.getCause() : e;
            if (!(failure instanceof ZabException) || failure instanceof NodeClosedException) {
                throw e;
            }
            return false;
        }
    }

    /** Limits the load. No check depends on how long this takes. */
    static void pace(long millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }
}
