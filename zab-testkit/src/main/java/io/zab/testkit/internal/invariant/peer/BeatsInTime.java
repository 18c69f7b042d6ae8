package io.zab.testkit.internal.invariant.peer;

import io.zab.Role;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A peer pings each link at least once in 1.1 heartbeat intervals, and no sleep delays that. A sleep lasts at most one interval,
 * and a follower's ends before the timeout of its leader.
 */
final class BeatsInTime extends PeerInvariant {
    private final LongSupplier sleepNanos;

    BeatsInTime(ProcessState state, LongSupplier sleepNanos) {
        super(state, "R4");
        this.sleepNanos = sleepNanos;
    }

    @Override
    void afterRound() {
        long sleep = sleepNanos.getAsLong();
        long heartbeat = state.timings.heartbeat().toNanos();
        if (sleep > heartbeat) {
            throw broken("sleeps for %s, which would count as a pause", Duration.ofNanos(sleep));
        }
        for (Link link : state.links) {
            long gap = state.clock + sleep - link.pingedAtClock;
            if (gap > heartbeat + heartbeat / 10) {
                throw broken("sends %s no ping for %s", link, Duration.ofNanos(gap));
            }
        }
        Link leader = state.period.role == Role.FOLLOWING ? state.link(state.period.leader) : null;
        if (leader != null && sleep > 0 && state.isPast(leader.heardAt - sleep, state.timings.followerTimeout())) {
            throw broken("sleeps beyond the timeout of %s", leader);
        }
    }
}
