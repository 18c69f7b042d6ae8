package io.zab.testkit.duty;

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
 * The promise that a bound directory has given is told to every later leader, and to a later process that finds less in that directory.
 * That it has found less is told with every promise that leaves after that.
 * Asked until the log is cut, or has another configuration or seal.
 */
final class TellsWhatItHasSeen extends PeerInvariant {
    private record Seen(PeerId peer, BootId process, long epoch) {}

    private final TreeMap<StorageId, Seen> seen = new TreeMap<>();
    private final TreeSet<StorageId> foundOut = new TreeSet<>();
    private long version;
    private @Nullable Link told;

    TellsWhatItHasSeen(Situation situation) {
        super(situation, "B9");
    }

    @Override
    void took(Link from, Message message) {
        Session session = it.promising;
        if (session != null && it.log.surelyCounts(session)) {
            forgetIfOthersMayBeBound();
            seen.put(session.storage, new Seen(from.peer, from.process.boot(), it.term.epoch));
        }
    }

    /** Of directories that are not bound a peer remembers a few only. */
    private void forgetIfOthersMayBeBound() {
        if (version != it.log.version()) {
            version = it.log.version();
            seen.clear();
            foundOut.clear();
        }
    }

    @Override
    void sends(Link to, Message message) {
        if (message instanceof Message.Forgotten) {
            told = to;
            forgetIfOthersMayBeBound();
            if (it.log.surelyCounts(to.peer, to.process.storage())) {
                foundOut.add(to.process.storage());
            }
        } else if (message instanceof Message.AckEpoch ack) {
            forgetIfOthersMayBeBound();
            seen.forEach((storage, one) -> {
                if (ack.witnessed().stream()
                        .noneMatch(each -> each.isOf(one.peer, storage) && each.promise() >= one.epoch)) {
                    throw broken("does not tell %s that peer %s has promised epoch %d", to, one.peer, one.epoch);
                }
            });
            for (Sighting each : ack.witnessed()) {
                if (foundOut.contains(each.storage()) && !each.isForgetful()) {
                    throw broken("does not tell %s that it has found out the directory of peer %s", to, each.peer());
                }
            }
        }
    }

    @Override
    void linked(Link link) {
        forgetIfOthersMayBeBound();
        Opening theirs = link.process;
        Seen one = seen.get(theirs.storage());
        if (one != null
                && !one.process.equals(theirs.boot())
                && theirs.promise().epoch() < one.epoch
                && told != link) {
            throw broken("does not tell %s that its directory had promised epoch %d", link, one.epoch);
        }
    }
}
