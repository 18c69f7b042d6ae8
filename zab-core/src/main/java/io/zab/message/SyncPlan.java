package io.zab.message;

import io.zab.Zxid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How one peer brings another to its history. The records that follow come from one cursor over the log, whatever the plan. */
public sealed interface SyncPlan {
    /** Both histories end at the same place; or the receiver's is a prefix, and records from {@code after} on follow. */
    record Diff(Zxid after) implements SyncPlan {}

    /** The receiver cuts its log behind {@code to}, exactly the last common place; records from there on follow, if there are any. */
    record Trunc(Zxid to) implements SyncPlan {}

    /** The receiver replaces everything by a snapshot that the sender still has to name; records from its zxid on follow. */
    record Snap() implements SyncPlan {}

    /** The receiver's history cannot be: it knows as committed what the sender does not have, comes from a later epoch, or has another beginning of one that both know (rule B10). */
    record Impossible(String why) implements SyncPlan {}

    /**
     * Decides how {@code receiver} is brought to {@code sender}'s history. The cut is at exactly the common place, never below it:
     * cutting less deep than that leaves a fork, deeper makes the receiver forget what it once acknowledged.
     *
     * @param receiverKnownCommits what the receiver knows to be committed, in its history or not
     * @param epoch the epoch of the leader for which this is done
     */
    static SyncPlan between(HistoryRange sender, HistoryRange receiver, List<Place> receiverKnownCommits, long epoch) {
        Zxid last = receiver.ends().last();
        if (last.epoch() > epoch) {
            return new Impossible("its log ends at " + last + ", in an epoch later than " + epoch);
        }
        String twice = whyBegunTwice(sender.ends(), receiver.ends());
        if (twice != null) {
            return new Impossible(twice);
        }
        @Nullable Zxid common = sender.ends().commonWith(receiver.ends());
        for (Place known : receiverKnownCommits) {
            if (sender.lacks(known)) {
                return new Impossible("it knows " + known
                        + " to be committed, but that record is not in this history, which ends at " + sender.last());
            }
        }
        if (sender.lacks(receiver.basePlace())) {
            return new Impossible("it has a snapshot at " + receiver.base()
                    + ", but that record is not in this history, which ends at " + sender.last());
        }
        if (common == null || common.isBefore(sender.base())) {
            return new Snap();
        }
        return common.equals(last) ? new Diff(common) : new Trunc(common);
    }

    /** Why zxids do not tell where two histories part, null if they do. */
    static @Nullable String whyBegunTwice(EpochEnds one, EpochEnds other) {
        long epoch = one.begunTwice(other);
        return epoch == 0
                ? null
                : "epoch " + epoch
                        + " was started twice, and the two histories hold records from different leader processes. "
                        + "A data directory was restored from an older copy, or a disk lost fsynced data";
    }
}
