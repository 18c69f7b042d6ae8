package io.zab.recipes.internal.process;

import io.zab.concurrent.Pinned;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Remembers the threads whose task or handler zab has interrupted, which their interrupt status does not once the
 * interrupt is caught. The Spring starter rolls their transactions back.
 */
public final class Interrupts {
    private static final Set<Thread> SENT = Collections.newSetFromMap(new WeakHashMap<>());

    private Interrupts() {}

    public static void send(Thread thread) {
        Pinned.runLocked(SENT, () -> {
            SENT.add(thread);
            thread.interrupt();
        });
    }

    /** Returns whether zab has interrupted the task or handler on the calling thread. */
    public static boolean wasSent() {
        return Pinned.callLocked(SENT, () -> SENT.contains(Thread.currentThread()));
    }

    /** Makes the calling thread fit for other work. */
    public static void clear() {
        Pinned.runLocked(SENT, () -> {
            SENT.remove(Thread.currentThread());
            Thread.interrupted();
        });
    }
}
