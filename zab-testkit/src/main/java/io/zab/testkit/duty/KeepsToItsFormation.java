package io.zab.testkit.duty;

import io.zab.message.Configuration;
import io.zab.message.FormationId;
import io.zab.message.Message;
import io.zab.message.StoreOp;
import org.jspecify.annotations.Nullable;

/**
 * A leader admits and synchronises no directory of another formation, and goes on with a forming only if most of the directories that began it are there.
 */
final class KeepsToItsFormation extends PeerInvariant {

    KeepsToItsFormation(Situation situation) {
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
            throw broken("takes %s for a follower, which is of another formation", session);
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
                throw broken("goes on forming with %d of the directories that began it", same);
            }
        }
    }
}
