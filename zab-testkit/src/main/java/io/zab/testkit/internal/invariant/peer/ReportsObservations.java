package io.zab.testkit.internal.invariant.peer;

import io.zab.PeerId;
import io.zab.message.BootId;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Sighting;
import io.zab.message.StorageId;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A peer reports a voting member's accepted epoch to every later leader, and to any later process of that member that
 * recovered less. Once it detects a rollback, it includes that in every {@code AckEpoch}. Checked until the log is
 * truncated or gets a new configuration or seal.
 */
final class ReportsObservations extends PeerInvariant {
    private record Seen(PeerId peer, BootId process, long epoch) {}

    private final TreeMap<StorageId, Seen> seen = new TreeMap<>();
    private final TreeSet<StorageId> detected = new TreeSet<>();
    private long version;
    private @Nullable Link notified;

    ReportsObservations(ProcessState situation) {
        super(situation, "B9");
    }

    @Override
    void afterReceive(Link from, Message message) {
        Session session = state.acceptingSession;
        if (session != null && state.log.isCertainlyVoter(session)) {
            resetIfMembershipMayHaveChanged();
            seen.put(session.storage, new Seen(from.peer, from.process.boot(), state.period.epoch));
        }
    }

    /**
     * Resets the check when membership may have changed, because a peer remembers only a few unregistered directories.
     */
    private void resetIfMembershipMayHaveChanged() {
        if (version != state.log.version()) {
            version = state.log.version();
            seen.clear();
            detected.clear();
        }
    }

    @Override
    void onSend(Link to, Message message) {
        if (message instanceof Message.Forgotten) {
            notified = to;
            resetIfMembershipMayHaveChanged();
            if (state.log.isCertainlyVoter(to.peer, to.process.storage())) {
                detected.add(to.process.storage());
            }
        } else if (message instanceof Message.AckEpoch ack) {
            resetIfMembershipMayHaveChanged();
            seen.forEach((storage, one) -> {
                if (ack.witnessed().stream()
                        .noneMatch(each -> each.isOf(one.peer, storage) && each.promise() >= one.epoch)) {
                    throw broken("does not report to %s that peer %s accepted epoch %d", to, one.peer, one.epoch);
                }
            });
            for (Sighting each : ack.witnessed()) {
                if (detected.contains(each.storage()) && !each.isForgetful()) {
                    throw broken("does not report to %s the rollback of peer %s", to, each.peer());
                }
            }
        }
    }

    @Override
    void linked(Link link) {
        resetIfMembershipMayHaveChanged();
        Opening theirs = link.process;
        Seen one = seen.get(theirs.storage());
        if (one != null
                && !one.process.equals(theirs.boot())
                && theirs.promise().epoch() < one.epoch
                && notified != link) {
            throw broken("does not report to %s that its directory had accepted epoch %d", link, one.epoch);
        }
    }
}
