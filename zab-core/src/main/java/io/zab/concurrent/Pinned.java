package io.zab.concurrent;

import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a virtual thread on its carrier while it uses a lock that zab's own threads take too. Any thread.
 *
 * <p>A virtual thread that waits for a lock gives up its carrier, and gets none for as long as all carriers compute. If it owns
 * another lock then, or is the one waiter that a release wakes, the platform threads behind it wait as long. A pinned thread
 * blocks and wakes as a platform thread does. A platform thread just runs the action.
 *
 * <p>The action occupies a carrier, so it must be short and must never wait for another virtual thread. Each virtual thread must
 * therefore be pinned for every lock that the action takes. On any thread, the action's log lines are queued.
 */
public final class Pinned {
    /** The JVM cannot unmount a thread whose stack it is walking. No specification promises that, so {@link PinProbe} checks it. */
    private static final StackWalker WALKER = StackWalker.getInstance(Set.of(StackWalker.Option.DROP_METHOD_INFO), 1);

    /** An action with a result. */
    @FunctionalInterface
    public interface Call<T, E extends Exception> {
        T call() throws E;
    }

    /** An action that may have no result. */
    @FunctionalInterface
    public interface Lookup<T> {
        @Nullable
        T find();
    }

    /** An action without a result. */
    @FunctionalInterface
    public interface Action<E extends Exception> {
        void run() throws E;
    }

    private Pinned() {}

    /** Runs the action on the calling thread, which is not unmounted meanwhile. */
    public static <T, E extends Exception> T call(Call<T, E> action) throws E {
        return RelayedLogger.<T, E>withoutWaiting(
                () -> Thread.currentThread().isVirtual() ? callOnCarrier(action) : action.call());
    }

    @SuppressWarnings("unchecked") // The walker passes on a checked exception too, and this method declares it.
    private static <T, E extends Exception> T callOnCarrier(Call<T, E> action) throws E {
        PinProbe.startOnce();
        return WALKER.walk(_ -> ((Call<T, RuntimeException>) action).call());
    }

    /** Like {@link #call}, without a result. */
    public static <E extends Exception> void run(Action<E> action) throws E {
        var _ = call(() -> {
            action.run();
            return true;
        });
    }

    /** Like {@link #call}, under a monitor. */
    public static <T, E extends Exception> T callLocked(Object monitor, Call<T, E> action) throws E {
        return Pinned.<T, E>call(() -> {
            synchronized (monitor) {
                return action.call();
            }
        });
    }

    /** Like {@link #callLocked}, for a result that may be null. */
    public static <T> @Nullable T findLocked(Object monitor, Lookup<T> action) {
        return callLocked(monitor, () -> Optional.ofNullable(action.find())).orElse(null);
    }

    /** Like {@link #run}, under a monitor. */
    public static <E extends Exception> void runLocked(Object monitor, Action<E> action) throws E {
        var _ = callLocked(monitor, () -> {
            action.run();
            return true;
        });
    }
}
