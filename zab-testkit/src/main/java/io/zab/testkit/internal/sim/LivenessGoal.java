package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.protocol.PeerStatus;
import io.zab.testkit.internal.model.Model;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The liveness goals for each peer that the leader serves after healing. A violation names the first unmet goal. */
enum LivenessGoal {
    /** L1: an established leader has a quorum of up-to-date followers. */
    LEADER_EXISTS("LeaderExists", "L1") {
        @Override
        boolean isReached(SimProcess process, PeerStatus status, PeerStatus leader, Model model) {
            return true; // Goals are checked only once there is a leader.
        }
    },
    /** L5: no peer stays excluded because its accepted epoch is higher than the leader's epoch. */
    NO_PEER_IS_LOCKED_OUT("NoPeerIsLockedOut", "L5") {
        @Override
        boolean isReached(SimProcess process, PeerStatus status, PeerStatus leader, Model model) {
            return status.promisedEpoch() <= leader.epoch();
        }
    },
    /** L3: the peer follows the leader and has logged and applied every committed record. */
    ALL_IS_APPLIED("AllIsApplied", "L3") {
        @Override
        boolean isReached(SimProcess process, PeerStatus status, PeerStatus leader, Model model) {
            return status.role() != Role.LOOKING
                    && status.established()
                    && isSame(leader.leader(), status.leader())
                    && status.committed().equals(model.committed().last())
                    && process.model().applied() == model.committed()
                    && process.model().submitted().tip() == model.committed();
        }
    },
    /** L2: the peer is ready, and all its requests and reads have an outcome. */
    ALL_IS_ANSWERED("AllIsAnswered", "L2") {
        @Override
        boolean isReached(SimProcess process, PeerStatus status, PeerStatus leader, Model model) {
            SimClients clients = process.clients();
            return status.ready()
                    && !process.leaving()
                    && clients.outstanding() == 0
                    && clients.unanswered() == 0
                    && process.changes().unanswered() == 0
                    && status.requests() == 0
                    && clients.openReads() == 0
                    && status.reads() == 0;
        }
    },
    /** B7: a voter is a voting member, even if its directory was replaced. An observer is not. */
    IS_VOTING_MEMBER("IsVotingMember", "B7") {
        @Override
        boolean isReached(SimProcess process, PeerStatus status, PeerStatus leader, Model model) {
            return status.voter()
                    == model.voterSets().committed().contains(process.model().peerId());
        }
    },
    /** L6: the peer's threads have no work left. */
    QUEUES_ARE_EMPTY("QueuesAreEmpty", "L6") {
        @Override
        boolean isReached(SimProcess process, PeerStatus status, PeerStatus leader, Model model) {
            return !process.busy();
        }
    };

    /** The goals that ordinary input does not temporarily undo. */
    static final List<LivenessGoal> LASTING =
            List.of(NO_PEER_IS_LOCKED_OUT, ALL_IS_APPLIED, ALL_IS_ANSWERED, IS_VOTING_MEMBER);

    static final List<LivenessGoal> APPLIED = List.of(ALL_IS_APPLIED);

    static final List<LivenessGoal> IDLE = List.of(values());

    private final String label;
    private final String rule;

    LivenessGoal(String label, String rule) {
        this.label = label;
        this.rule = rule;
    }

    /** Returns the rule id used in {@code docs/internals/rules.md}. */
    String rule() {
        return rule;
    }

    @Override
    public String toString() {
        return label;
    }

    /** Whether the goal is met for a process that the given leader serves. */
    abstract boolean isReached(SimProcess process, PeerStatus status, PeerStatus leader, Model model);

    private static boolean isSame(@Nullable PeerId one, @Nullable PeerId other) {
        return one != null && one.equals(other);
    }
}
