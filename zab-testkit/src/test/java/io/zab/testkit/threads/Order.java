package io.zab.testkit.threads;

import io.zab.Applied;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.ResultLostException;
import io.zab.testkit.model.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The one order in which all state machines of a run must apply, and what callers were told of it. Any thread: what is broken is kept for the one that drives the run. */
final class Order {
    private final List<Long> applied = new ArrayList<>();
    private final Map<Long, Long> lastOfProcess = new HashMap<>();
    private final Set<Long> saidNotApplied = new HashSet<>();
    private final Set<Long> saidApplied = new HashSet<>();
    private int seen;
    private @Nullable Violation broken;

    /** The number of the {@code place}-th request of a process. */
    static long request(int process, int place) {
        return (long) process << 32 | place;
    }

    /** A state machine has this request at that place, by applying it or from a snapshot. */
    synchronized void holds(int place, long request) {
        if (place == applied.size()) {
            Long before = lastOfProcess.put(request >> 32, request);
            check(before == null || before < request, "OnceAndInOrder", "%x is applied behind %x", request, before);
            applied.add(request);
        }
        check(applied.get(place) == request, "OneOrder", "at %d stand %x and %x", place, applied.get(place), request);
    }

    synchronized void answered(long request, @Nullable Applied result, @Nullable Throwable failure) {
        if (result != null) {
            int place = ByteBuffer.wrap(result.result()).getInt();
            check(
                    applied.get(place) == request,
                    "OutcomesAreTrue",
                    "%x has the result of %x",
                    request,
                    applied.get(place));
            seen = Math.max(seen, place + 1);
        } else if (failure instanceof NotAppliedException) {
            saidNotApplied.add(request);
        } else if (failure instanceof ResultLostException) {
            saidApplied.add(request);
        } else {
            check(failure instanceof OutcomeUnknownException, "OutcomesAreTrue", "%x fails with %s", request, failure);
        }
    }

    /** How much of it some caller has been told of. */
    synchronized int seen() {
        return seen;
    }

    /** A read has ended that had to see so much. */
    synchronized void read(int atLeast, @Nullable Integer size, @Nullable Throwable failure) {
        if (size == null) {
            check(failure instanceof NotAppliedException, "OutcomesAreTrue", "a read fails with %s", failure);
        } else {
            check(size >= atLeast, "LinearizableReads", "a read sees %d requests after %d were seen", size, atLeast);
            seen = Math.max(seen, size);
        }
    }

    /** Nothing more will be applied. */
    synchronized void end() {
        check(
                applied.stream().noneMatch(saidNotApplied::contains),
                "OutcomesAreTrue",
                "what was not applied, it said, is");
        check(applied.containsAll(saidApplied), "OutcomesAreTrue", "what was applied, it said, is not");
    }

    synchronized void check(boolean holds, String promise, String format, @Nullable Object... values) {
        if (!holds && broken == null) {
            broken = new Violation(promise, "core", String.format(Locale.ROOT, format, values));
        }
    }

    /** The first thing that was; null if nothing. */
    synchronized @Nullable Violation broken() {
        return broken;
    }

    synchronized void requireUnbroken() {
        if (broken != null) {
            throw broken;
        }
    }
}
