package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Message;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The timeout for establishing a leader restarts with each {@code AckEpoch} or ack, and grows after each attempt that
 * timed out. Otherwise slow disks would prevent a leader rather than delay one.
 */
final class ExtendsTimeouts extends PeerInvariant {
    /** The maximum timeout multiplier. */
    private static final int MULTIPLIER_MAX = 4;

    private int timeoutMultiplier = 1;
    private int promises;
    private long progressAt;
    private long acknowledgedAt;

    ExtendsTimeouts(ProcessState situation) {
        super(situation, "timeouts");
    }

    @Override
    void afterReceive(Link from, Message message) {
        boolean acknowledges = message instanceof Message.Ack || message instanceof Message.ChunkReceived;
        // An observer must not prolong an attempt that lacks voters.
        if (acknowledges
                && state.voters().contains(from.peer)
                && from.session != null
                && message instanceof Message.InSession in
                && in.session() == from.session.info.session()) {
            acknowledgedAt = state.now;
        }
        if (state.period.promises.size() > promises) {
            promises = state.period.promises.size();
            progressAt = state.now;
        }
    }

    @Override
    void onFailoverStep(FailoverStep.Kind kind, @Nullable PeerId other) {
        if (kind == FailoverStep.Kind.ESTABLISHED || kind == FailoverStep.Kind.UP_TO_DATE) {
            timeoutMultiplier = 1;
        }
    }

    @Override
    void onRoleEnd(Reason reason, @Nullable PeerId leader) {
        switch (reason) {
            case DISCOVERY_TIMEOUT, HANDSHAKE_TIMEOUT -> timedOut(progressAt, state.timings.discoveryTimeout());
            case SYNC_TIMEOUT -> {
                if (!mayGiveWay()) {
                    timedOut(Math.max(state.period.since, acknowledgedAt), state.timings.syncTimeout());
                }
            }
            default -> {}
        }
        promises = 0;
        progressAt = state.now;
    }

    /**
     * A leader that cannot export, or whose rows differ, need not wait once a voter with a higher priority has its
     * whole log (rule D9). Whether a receiver waits for the copy is not checked.
     */
    private boolean mayGiveWay() {
        return (state.isExportBlocked || state.rowsDiffer)
                && state.links.stream().anyMatch(this::couldExport);
    }

    private boolean couldExport(Link link) {
        int own = state.isExportBlocked ? Priorities.CANNOT_EXPORT : Priorities.ROWS_DIFFER;
        return link.session != null
                && mayBeVoter(link.peer)
                && link.session.acknowledged.equals(state.log.last().zxid())
                && (link.latest == null || link.latest.own().priority() > own);
    }

    /** A voter whose removal is still pending can lead too. */
    private boolean mayBeVoter(PeerId peer) {
        return state.voters().contains(peer)
                || state.log.mayBeActive().stream()
                        .anyMatch(each -> each.voters().containsKey(peer));
    }

    private void timedOut(long since, Duration limit) {
        if (!state.isPast(since, limit.multipliedBy(timeoutMultiplier))) {
            throw broken(
                    "gives up after %d ms, but must wait %d times %d ms",
                    (state.now - since) / 1_000_000, timeoutMultiplier, limit.toMillis());
        }
        timeoutMultiplier = Math.min(timeoutMultiplier + 1, MULTIPLIER_MAX);
    }
}
