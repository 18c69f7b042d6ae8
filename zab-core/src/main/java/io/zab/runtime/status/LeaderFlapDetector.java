package io.zab.runtime.status;

import io.zab.Reason;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects repeated leader losses, which would otherwise go unnoticed because the cluster keeps working. Protocol
 * thread.
 */
public final class LeaderFlapDetector {
    private static final int IN_A_MINUTE_MAX = 5;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Loss(Reason reason, long nanos) {}

    private final ArrayDeque<Loss> recent = new ArrayDeque<>();

    /** Records a loss, and returns a warning if losses are too frequent; otherwise null. */
    public @Nullable String recordLoss(Reason reason, long nowNanos) {
        if (reason == Reason.STARTUP || reason == Reason.HANDED_OVER) {
            return null;
        }
        recent.add(new Loss(reason, nowNanos));
        while (nowNanos - recent.getFirst().nanos > MINUTE_NANOS) {
            recent.removeFirst();
        }
        if (recent.size() <= IN_A_MINUTE_MAX) {
            return null;
        }
        Set<Reason> reasons = EnumSet.noneOf(Reason.class);
        recent.forEach(loss -> reasons.add(loss.reason));
        return "lost its leader or its leadership " + recent.size() + " times within a minute, with reasons " + reasons
                + ". Check for a bad link, process pauses (garbage collection, a suspended machine) and slow disks;"
                + " status().roleChanges() has the details";
    }
}
