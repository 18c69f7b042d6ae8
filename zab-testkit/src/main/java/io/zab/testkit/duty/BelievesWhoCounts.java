package io.zab.testkit.duty;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Sighting;
import io.zab.message.StorageId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The word that a directory is older than it was is acted upon if it comes with the promise of one who counts.
 * Nobody stops for the word of a learner; nor, once it has served, for that of a mere link, or of one who could not follow (rule B10).
 */
final class BelievesWhoCounts extends PeerInvariant {

    /** Those who came when it was established, and know of commits that its history lacks. */
    private final Set<Session> strangers = new LinkedHashSet<>();
    /** Of each directory the most that it had promised when it came, before this epoch. */
    private final Map<StorageId, Long> cameWith = new LinkedHashMap<>();

    /** The words that this leadership had to believe, of bound directories that had come and not promised yet. */
    private final Map<Session, Sighting> beforeItsPromise = new LinkedHashMap<>();

    /** The bound directories that this process has found out for certain, and with which version of its configurations. */
    private final Map<StorageId, Long> foundOut = new LinkedHashMap<>();

    private @Nullable Message taken;
    private boolean hasServed;
    /** What its own directory held when its role began. */
    private long ownPromise;

    private Zxid ownEnd = Zxid.NONE;

    BelievesWhoCounts(Situation situation) {
        super(situation, "B9");
    }

    @Override
    void steps(FailoverStep.Kind kind, @Nullable PeerId other) {
        hasServed |= kind == FailoverStep.Kind.READY;
    }

    @Override
    void takes(Link from, Message message) {
        taken = message;
        Session session = it.promising;
        if (session != null
                && it.term.established
                && session.promise().commits().stream().anyMatch(it.log.range()::lacks)) {
            strangers.add(session);
        }
        if (message instanceof Message.FollowerInfo info && info.promise().epoch() != it.term.epoch) {
            cameWith.remove(from.process.storage());
        }
    }

    @Override
    void sends(Link to, Message message) {
        if (message instanceof Message.NewEpoch
                && to.session != null
                && to.session.info.promise().epoch() < it.term.epoch) {
            cameWith.put(to.session.storage, to.session.info.promise().epoch());
        }
        if (message instanceof Message.AckEpoch ack) {
            requireRemembered(ack);
        }
    }

    /** With the promise that it has given meanwhile it shows as much as anybody has seen of it. */
    private void requireRemembered(Message.AckEpoch ack) {
        foundOut.values().removeIf(version -> version != it.log.version());
        for (StorageId storage : foundOut.keySet()) {
            if (ack.witnessed().stream().noneMatch(each -> each.storage().equals(storage) && each.isForgetful())) {
                throw broken("has found out that %s is older than it was, and does not tell its next leader", storage);
            }
        }
    }

    @Override
    void turns(Reason reason, @Nullable PeerId leader) {
        if (reason == Reason.ROLLED_BACK && taken instanceof Message.Forgotten && hasServed) {
            throw broken("has served, and stops for the word of a link");
        }
        if (reason == Reason.ROLLED_BACK
                && taken instanceof Message.AckEpoch
                && it.term.promises.values().stream().noneMatch(this::mayStopIt)) {
            throw broken("stops for the word of one who does not count, or could not follow");
        }
        strangers.clear();
        beforeItsPromise.clear();
        cameWith.clear();
        ownPromise = it.log.promise().epoch();
        ownEnd = it.log.last().zxid();
    }

    private boolean mayStopIt(Session teller) {
        return !strangers.contains(teller)
                && !it.log.isLearner(teller)
                && teller.promise().witnessed().stream()
                        .anyMatch(each -> each.isOf(it.self, it.storage) && each.exceeds(ownPromise, ownEnd));
    }

    @Override
    void took(Link from, Message message) {
        taken = null;
        Session teller = it.promising;
        Sighting earlier = teller == null ? null : beforeItsPromise.remove(teller);
        if (earlier != null && from.session != null) {
            requireExpelled(from.session, earlier);
        }
        if (teller == null || !mustBeBelieved(teller)) {
            return;
        }
        for (Sighting word : teller.promise().witnessed()) {
            if (word.isOf(it.self, it.storage) && showsMoreThan(word, ownPromise)) {
                throw broken("leads on, and %s says of its directory: %s", teller, word);
            }
            Session promiser = it.term.promises.get(word.peer());
            if (promiser != null
                    && promiser.rejection == Message.Rejection.ROLLED_BACK
                    && promiser.storage.equals(word.storage())
                    && it.log.surelyCounts(promiser)
                    && hasSkipped(promiser, word)) {
                foundOut.put(promiser.storage, it.log.version());
            }
            Link link = it.link(word.peer());
            Session other = link == null ? null : link.session;
            if (other != null && other.storage.equals(word.storage())) {
                requireExpelled(other, word);
            }
        }
    }

    /** As soon as it has promised, if the word is of more than it came with. */
    private void requireExpelled(Session other, Sighting word) {
        boolean showsLess = word.exceeds(other.info.promise().epoch(), other.info.last());
        boolean forgot = showsLess || hasSkipped(other, word);
        if (forgot && other.promise != null) {
            throw broken("keeps %s, and was told of that directory: %s", other, word);
        }
        if (forgot && it.log.surelyCounts(other)) {
            beforeItsPromise.put(other, word);
        }
    }

    /** Before anybody is served, also one that is refused, unless its history is another one altogether. */
    private boolean mustBeBelieved(Session teller) {
        if (!it.log.surelyCounts(teller)) {
            return false;
        }
        return teller.rejection == null
                || teller.rejection == Message.Rejection.FOREIGN_HISTORY
                        && !it.term.established
                        && teller.promise().range().last().epoch() < it.term.epoch
                        && it.log
                                        .range()
                                        .ends()
                                        .begunTwice(teller.promise().range().ends())
                                == 0;
    }

    /** Whether the word is of a promise between the one that it came with and this epoch. */
    private boolean hasSkipped(Session other, Sighting word) {
        return showsMoreThan(word, cameWith.getOrDefault(other.storage, it.term.epoch));
    }

    private boolean showsMoreThan(Sighting word, long promise) {
        return word.isForgetful() || promise < word.promise() && word.promise() < it.term.epoch;
    }
}
