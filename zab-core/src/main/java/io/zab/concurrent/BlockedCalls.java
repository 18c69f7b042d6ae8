package io.zab.concurrent;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds calls that do not return. It counts checks instead of time, so a pause of the process is no stall. Any thread may make
 * calls, and one thread checks them.
 */
public final class BlockedCalls {
    private static final int FRAMES_MAX = 40;

    private static final class Call {
        final Thread thread = Thread.currentThread();
        long checks;
    }

    /** By thread id. A hash map would lock its bins, and virtual threads make calls too. */
    private final Map<Long, Call> running = new ConcurrentSkipListMap<>();

    private long quietChecksLeft;

    /** Watches the calling thread until {@link #end}. Returns false if an enclosing call is watched already, or the heap is full. */
    public boolean begin() {
        try {
            return running.putIfAbsent(Thread.currentThread().threadId(), new Call()) == null;
        } catch (OutOfMemoryError _) {
            return false; // The call must still run.
        }
    }

    /** @param begun the result of {@link #begin} */
    public void end(boolean begun) {
        if (begun) {
            running.remove(Thread.currentThread().threadId());
        }
    }

    /** Describes the thread of each call that has outlasted {@code checksMax} checks, once. Reports are {@code quietChecks} apart. */
    public void check(int checksMax, int quietChecks, Consumer<String> reports) {
        quietChecksLeft--;
        running.values().forEach(call -> {
            if (++call.checks > checksMax && quietChecksLeft <= 0) {
                call.checks = Long.MIN_VALUE;
                quietChecksLeft = quietChecks;
                reports.accept(describe(call.thread));
            }
        });
    }

    /** Returns a sentence with a thread's name and the top of its stack. */
    public static String describe(Thread thread) {
        return "The thread " + thread.getName() + " is" + stackOf(thread);
    }

    /** Returns the top of a thread's stack, with each frame on a new line. */
    public static String stackOf(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .limit(FRAMES_MAX)
                .map(frame -> "\n\tat " + frame)
                .collect(Collectors.joining());
    }
}
