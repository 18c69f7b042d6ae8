package io.zab.message;

import io.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where each epoch that a history knows has ended, oldest first: the index by which two peers find, in one message, the exact point
 * where their histories part. It holds the epoch of the history's base (for an empty base that is {@code 0:0}) and all later ones, the last of which is the end of the
 * history; and some that ended before the base, to tell whether it was the same history then.
 *
 * @param ends strictly increasing in epoch; never empty
 */
public record EpochEnds(List<Place> ends) {
    /** Of a history without any record. */
    public static final EpochEnds EMPTY = of(Zxid.NONE, 0);

    /** Of the epochs that ended before the base so many are known. */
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

    /** Of a history that starts and ends at {@code base}. */
    public static EpochEnds of(Zxid base, int leadership) {
        return new EpochEnds(List.of(new Place(base, leadership)));
    }

    /** The end of the history. */
    public Zxid last() {
        return ends.get(ends.size() - 1).zxid();
    }

    /** Who led the last epoch, 0 if that is not known. */
    public int leadership() {
        return ends.get(ends.size() - 1).leadership();
    }

    /** The end of the newest epoch below {@code epoch}; nothing at all if this history knows of none. */
    public Zxid lastBefore(long epoch) {
        Zxid found = Zxid.NONE;
        for (Place end : ends) {
            if (end.epoch() < epoch) {
                found = end.zxid();
            }
        }
        return found;
    }

    /** These ends after records up to {@code last}, of one leadership, were appended. */
    public EpochEnds extendedTo(Zxid last, int leadership) {
        List<Place> longer = new ArrayList<>(ends);
        if (last.epoch() == last().epoch()) {
            longer.remove(longer.size() - 1);
        }
        longer.add(new Place(last, leadership));
        return new EpochEnds(longer);
    }

    /** These ends after everything behind {@code zxid} was cut off. */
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

    /** These ends of a history that is read from {@code base} on: without what is long past. */
    public EpochEnds from(Zxid base) {
        if (ends.size() <= EARLIER_MAX) {
            return this; // without counting: few histories know more epochs
        }
        long earlier = ends.stream().filter(end -> end.epoch() < base.epoch()).count();
        return earlier <= EARLIER_MAX ? this : new EpochEnds(ends.subList((int) earlier - EARLIER_MAX, ends.size()));
    }

    /** Who led that epoch, 0 if that is not known. */
    public int leadershipOf(long epoch) {
        for (Place end : ends) {
            if (end.epoch() == epoch) {
                return end.leadership();
            }
        }
        return 0;
    }

    /** Whether a history with these ends and nothing before {@code base} has a record at {@code zxid}, or its base there. */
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

    /** Whether no history with these ends can hold that record. */
    public boolean contradict(Place other) {
        for (Place end : ends) {
            if (end.contradicts(other)) {
                return true;
            }
        }
        return false;
    }

    /**
     * The last place that this history and {@code other} have in common, or null if it lies before what this one knows. By log
     * matching it is exact: the newest epoch of the other that this one knows, up to the earlier of both ends. That holds unless an epoch {@linkplain #begunTwice was
     * begun twice}.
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
     * An epoch of which both histories have records and that two processes have led, 0 if there is none. It takes a data directory that is older than
     * it was, while nobody runs who remembers what it had promised (rules B9, B10).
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
