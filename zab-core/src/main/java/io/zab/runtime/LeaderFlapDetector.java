package io.zab.runtime;

import io.zab.Reason;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Notices that a node loses its leader, or the lead, again and again: the cluster works on, and nobody would look. Protocol thread. */
final class LeaderFlapDetector {
    private static final int IN_A_MINUTE_MAX = 5;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Loss(Reason reason, long nanos) {}

    private final ArrayDeque<Loss> recent = new ArrayDeque<>();

    /** A sentence for an operator if that is too often, else null. */
    @Nullable
    String recordLoss(Reason reason, long nowNanos) {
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
        return "has lost its leader, or the lead, " + recent.size() + " times within a minute, for " + reasons
                + ". Look for a bad link, processes that stand still (garbage collection, a paused machine) and slow disks; status().roleChanges() has"
                + " the details";
    }
}
