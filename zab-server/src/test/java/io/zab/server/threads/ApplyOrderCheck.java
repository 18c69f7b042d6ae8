package io.zab.server.threads;

import io.zab.Applied;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.ResultLostException;
import io.zab.testkit.internal.model.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all state machines of a run apply requests in one order, and that the reported outcomes are true.
 * Thread-safe: the first violation is stored for the driver thread.
 */
final class ApplyOrderCheck {
    private final List<Long> applied = new ArrayList<>();
    private final Map<Long, Long> lastOfProcess = new HashMap<>();
    private final Set<Long> reportedNotApplied = new HashSet<>();
    private final Set<Long> reportedApplied = new HashSet<>();
    private int seen;
    private @Nullable Violation broken;

    /** Returns the number of the {@code place}-th request of a process. */
    static long request(int process, int place) {
        return (long) process << 32 | place;
    }

    /** Records that a state machine has this request at this position, from an apply or a snapshot. */
    synchronized void holds(int place, long request) {
        if (place == applied.size()) {
            Long before = lastOfProcess.put(request >> 32, request);
            check(before == null || before < request, "OnceAndInOrder", "%x is applied after %x", request, before);
            applied.add(request);
        }
        check(
                applied.get(place) == request,
                "OneOrder",
                "position %d holds both %x and %x",
                place,
                applied.get(place),
                request);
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
            reportedNotApplied.add(request);
        } else if (failure instanceof ResultLostException) {
            reportedApplied.add(request);
        } else {
            check(failure instanceof OutcomeUnknownException, "OutcomesAreTrue", "%x fails with %s", request, failure);
        }
    }

    /** Returns the length of the longest prefix that a caller has observed. */
    synchronized int seen() {
        return seen;
    }

    /** Records the outcome of a read that had to see at least {@code atLeast} requests. */
    synchronized void read(int atLeast, @Nullable Integer size, @Nullable Throwable failure) {
        if (size == null) {
            check(failure instanceof NotAppliedException, "OutcomesAreTrue", "a read fails with %s", failure);
        } else {
            check(size >= atLeast, "LinearizableReads", "a read sees %d requests after %d were seen", size, atLeast);
            seen = Math.max(seen, size);
        }
    }

    /** Checks the outcomes once nothing more can be applied. */
    synchronized void end() {
        check(
                applied.stream().noneMatch(reportedNotApplied::contains),
                "OutcomesAreTrue",
                "a request reported as not applied was applied");
        check(applied.containsAll(reportedApplied), "OutcomesAreTrue", "a request reported as applied was not applied");
    }

    synchronized void check(boolean holds, String invariant, String format, @Nullable Object... values) {
        if (!holds && broken == null) {
            broken = new Violation(invariant, "core", String.format(Locale.ROOT, format, values));
        }
    }

    /** Returns the first violation, or null. */
    synchronized @Nullable Violation broken() {
        return broken;
    }

    synchronized void requireUnbroken() {
        if (broken != null) {
            throw broken;
        }
    }
}
