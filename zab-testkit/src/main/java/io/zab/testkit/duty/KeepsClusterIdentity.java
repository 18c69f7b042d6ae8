package io.zab.testkit.duty;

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

    KeepsClusterIdentity(Situation situation) {
        super(situation, "B2, B3");
    }

    @Override
    void took(Link from, Message message) {
        if (message instanceof Message.FollowerInfo) {
            requireOfThisFormation(from.session);
        }
    }

    @Override
    void sends(Link to, Message message) {
        if (message instanceof Message.Sync) {
            requireOfThisFormation(to.session);
        }
    }

    private void requireOfThisFormation(@Nullable Session session) {
        FormationId theirs = session == null ? null : session.info.formation();
        Configuration own = it.log.configuration();
        if (theirs != null && own != null && !theirs.equals(own.formation())) {
            throw broken("admits %s, which has another cluster identity", session);
        }
    }

    @Override
    void stores(StoreOp op) {
        if (it.log.isFormed()
                || !(op instanceof StoreOp.Append append)
                || append.batch().epoch() != it.term.epoch) {
            return;
        }
        Configuration earlier = it.log.configuration();
        Configuration next = AskedLog.configurationIn(append.batch());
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
