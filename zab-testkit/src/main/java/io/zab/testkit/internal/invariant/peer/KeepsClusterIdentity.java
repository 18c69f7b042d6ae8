package io.zab.testkit.internal.invariant.peer;

import io.zab.message.Configuration;
import io.zab.message.FormationId;
import io.zab.message.Message;
import io.zab.message.StoreOp;
import org.jspecify.annotations.Nullable;

/**
 * A leader neither admits nor synchronizes a directory with another cluster identity. It resumes a bootstrap only if a
 * majority of the original directories are present.
 */
final class KeepsClusterIdentity extends PeerInvariant {

    KeepsClusterIdentity(ProcessState situation) {
        super(situation, "B2, B3");
    }

    @Override
    void afterReceive(Link from, Message message) {
        if (message instanceof Message.FollowerInfo) {
            requireSameClusterIdentity(from.session);
        }
    }

    @Override
    void onSend(Link to, Message message) {
        if (message instanceof Message.Sync) {
            requireSameClusterIdentity(to.session);
        }
    }

    private void requireSameClusterIdentity(@Nullable Session session) {
        FormationId theirs = session == null ? null : session.info.formation();
        Configuration own = state.log.configuration();
        if (theirs != null && own != null && !theirs.equals(own.formation())) {
            throw broken("admits %s, which has another cluster identity", session);
        }
    }

    @Override
    void onStore(StoreOp op) {
        if (state.log.isBootstrapped()
                || !(op instanceof StoreOp.Append append)
                || append.batch().epoch() != state.period.epoch) {
            return;
        }
        Configuration earlier = state.log.configuration();
        Configuration next = SubmittedLog.configurationIn(append.batch());
        if (earlier != null && next != null) {
            long same = next.voters().values().stream()
                    .filter(earlier.voters()::containsValue)
                    .count();
            if (2 * same <= earlier.voters().size()) {
                throw broken("resumes a bootstrap with only %d of the original directories", same);
            }
        }
    }
}
