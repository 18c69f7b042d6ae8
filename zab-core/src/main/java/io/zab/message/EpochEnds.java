package io.zab.message;

import io.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last log position of each epoch in a history, oldest first. With this index, two peers find the exact point where
 * their histories diverge in one message.
 *
 * <p>The list covers the epoch of the history's base ({@code 0:0} for an empty base) and all later epochs, so its last
 * entry is the end of the history. It also keeps some epochs from before the base, to detect older conflicts.
 *
 * @param ends the positions, in strictly increasing epoch order; never empty
 */
public record EpochEnds(List<Place> ends) {
    /** The epoch ends of an empty history. */
    public static final EpochEnds EMPTY = of(Zxid.NONE, 0);

    /** The most epochs kept from before the base. */
    static final int EARLIER_MAX = 64;

    public EpochEnds {
        ends = List.copyOf(ends);
        if (ends.isEmpty()) {
            throw new IllegalArgumentException("Epoch ends hold at least the end of the base");
        }
        for (int i = 1; i < ends.size(); i++) {
            if (ends.get(i - 1).epoch() >= ends.get(i).epoch()) {
                throw new IllegalArgumentException("Epoch ends must rise in epoch, but were " + ends);
            }
        }
    }

    /** Returns the epoch ends of a history that starts and ends at {@code base}. */
    public static EpochEnds of(Zxid base, int leadership) {
        return new EpochEnds(List.of(new Place(base, leadership)));
    }

    /** Returns the last zxid of the history. */
    public Zxid last() {
        return ends.getLast().zxid();
    }

    /** Returns the leadership id of the last epoch, or 0 if it is unknown. */
    public int leadership() {
        return ends.getLast().leadership();
    }

    /** Returns the end of the newest epoch before {@code epoch}, or {@link Zxid#NONE} if there is none. */
    public Zxid lastBefore(long epoch) {
        Zxid found = Zxid.NONE;
        for (Place end : ends) {
            if (end.epoch() < epoch) {
                found = end.zxid();
            }
        }
        return found;
    }

    /** Returns the epoch ends after appending records of one epoch up to {@code last}. */
    public EpochEnds extendedTo(Zxid last, int leadership) {
        List<Place> longer = new ArrayList<>(ends);
        if (last.epoch() == last().epoch()) {
            longer.removeLast();
        }
        longer.add(new Place(last, leadership));
        return new EpochEnds(longer);
    }

    /** Returns the epoch ends after truncating the history to {@code zxid}. */
    public EpochEnds cutAfter(Zxid zxid) {
        List<Place> shorter = new ArrayList<>();
        for (Place end : ends) {
            if (end.epoch() < zxid.epoch()) {
                shorter.add(end);
            }
        }
        shorter.add(new Place(zxid, leadershipOf(zxid.epoch())));
        return new EpochEnds(shorter);
    }

    /**
     * Returns the epoch ends after moving the base to {@code base}, dropping the oldest epochs if there are too many.
     */
    public EpochEnds from(Zxid base) {
        if (ends.size() <= EARLIER_MAX) {
            return this; // Fast path: most histories have few epochs.
        }
        long earlier = ends.stream().filter(end -> end.epoch() < base.epoch()).count();
        return earlier <= EARLIER_MAX ? this : new EpochEnds(ends.subList((int) earlier - EARLIER_MAX, ends.size()));
    }

    /** Returns the leadership id of that epoch, or 0 if it is unknown. */
    public int leadershipOf(long epoch) {
        for (Place end : ends) {
            if (end.epoch() == epoch) {
                return end.leadership();
            }
        }
        return 0;
    }

    /** Returns whether {@code zxid} is the base or a record of the history that starts at {@code base}. */
    public boolean cover(Zxid zxid, Zxid base) {
        if (zxid.isBefore(base)) {
            return false;
        }
        for (Place end : ends) {
            if (end.epoch() == zxid.epoch()) {
                return !zxid.isAfter(end.zxid());
            }
        }
        return false;
    }

    /** Returns whether this history has the epoch of {@code other} from a different leader process. */
    public boolean contradict(Place other) {
        for (Place end : ends) {
            if (end.contradicts(other)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the last zxid that this history shares with {@code other}, or null if they list no common epoch.
     *
     * <p>The result is the earlier of the two ends of the newest common epoch. By log matching it is exact, unless an
     * epoch {@linkplain #begunTwice was started twice}.
     */
    public @Nullable Zxid commonWith(EpochEnds other) {
        for (int i = other.ends.size() - 1; i >= 0; i--) {
            Place theirs = other.ends.get(i);
            for (Place ours : ends) {
                if (ours.epoch() == theirs.epoch()) {
                    return Zxid.min(ours.zxid(), theirs.zxid());
                }
            }
        }
        return null;
    }

    /**
     * Returns an epoch that the two histories have from different leader processes, or 0 if there is none. This can
     * happen only after a rollback that no running peer could detect (rules B9, B10).
     */
    public long begunTwice(EpochEnds other) {
        int at = 0;
        for (Place theirs : other.ends) {
            while (at < ends.size() && ends.get(at).epoch() < theirs.epoch()) {
                at++;
            }
            if (at < ends.size() && ends.get(at).contradicts(theirs)) {
                return theirs.epoch();
            }
        }
        return 0;
    }

    @Override
    public String toString() {
        return ends.toString();
    }
}
