package io.zab.message;

import io.zab.Zxid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How a sender synchronises a receiver to its history. After every plan, records follow from one log cursor. */
public sealed interface SyncPlan {
    /** The receiver's history equals the sender's or is a prefix of it. The records after {@code after} follow. */
    record Diff(Zxid after) implements SyncPlan {}

    /** The receiver truncates its log to {@code to}, the last common zxid. Any later records follow. */
    record Trunc(Zxid to) implements SyncPlan {}

    /** The receiver replaces its state with a snapshot that the sender has yet to choose. Later records follow. */
    record Snap() implements SyncPlan {}

    /**
     * The histories conflict. The receiver knows of a commit that the sender lacks, has records of a later epoch, or
     * has a shared epoch from a different leader process (rule B10).
     */
    record Impossible(String why) implements SyncPlan {}

    /**
     * Chooses how to synchronise {@code receiver} to {@code sender}.
     *
     * <p>A truncation goes back exactly to the last common zxid. Truncating less would leave a fork, and truncating
     * more would discard records that the receiver has acknowledged.
     *
     * @param sender the sender's history
     * @param receiver the receiver's history
     * @param receiverKnownCommits the commits that the receiver knows of, whether or not its history contains them
     * @param epoch the leader's epoch
     * @return the plan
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

    /**
     * Describes an epoch that the two histories have from different leader processes, or returns null if none exists.
     */
    static @Nullable String whyBegunTwice(EpochEnds one, EpochEnds other) {
        long epoch = one.begunTwice(other);
        return epoch == 0
                ? null
                : "epoch " + epoch
                        + " was started twice, and the two histories hold records from different leader processes. "
                        + "A data directory was restored from an older copy, or a disk lost fsynced data";
    }
}
