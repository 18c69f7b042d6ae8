package io.zab.testkit.internal.model;

import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what each running process has observed of each directory: the highest accepted epoch, and the highest record
 * acknowledged within its own epoch. The observations end with the process. They come from messages only, independently
 * of the protocol's own tracking.
 *
 * <p>A directory reports less than before only after a rollback: accepted epochs only rise, and within one accepted
 * epoch a log that holds the epoch record only grows. Log ends are not compared across epochs, because a later leader
 * may truncate.
 */
public final class Sightings {
    /**
     * The highest state observed for a directory.
     *
     * @param promise the highest accepted epoch it reported
     * @param acknowledged the highest record it acknowledged to the leader of that record's epoch
     * @param foundOut whether a later process recovered less from it; the rollback then stays known whatever it reports
     */
    public record Seen(long promise, Zxid acknowledged, boolean foundOut) {
        private static final Seen NOTHING = new Seen(0, Zxid.NONE, false);

        private Seen and(long promised) {
            return promised > promise ? new Seen(promised, acknowledged, foundOut) : this;
        }

        private Seen and(Zxid zxid) {
            return zxid.isAfter(acknowledged) ? new Seen(Math.max(promise, zxid.epoch()), zxid, foundOut) : this;
        }

        /** Returns the part of this observation that certainly predates the directory's acceptance of {@code epoch}. */
        public Seen before(long epoch) {
            long earlier = promise < epoch ? promise : acknowledged.epoch();
            return acknowledged.epoch() < epoch
                    ? new Seen(earlier, acknowledged, foundOut)
                    : new Seen(promise < epoch ? promise : 0, Zxid.NONE, foundOut);
        }

        /** Whether a directory with this accepted epoch and last zxid has lost some of the observed state. */
        public boolean isMoreThan(Promise promised, Zxid last) {
            return foundOut
                    || promised.epoch() < promise
                    || promised.epoch() == acknowledged.epoch() && last.isBefore(acknowledged);
        }
    }

    private record Change(ModelPeer by, StorageId storage, Seen before) {}

    private final Map<Integer, Map<StorageId, Seen>> seen = new LinkedHashMap<>();

    /** For each running process, the boot id that it last saw for each directory. */
    private final Map<Integer, Map<StorageId, BootId>> met = new LinkedHashMap<>();

    private @Nullable Message latest;
    private @Nullable Change change;

    /** Returns what the process of {@code by} has observed of this directory. */
    public Seen of(ModelPeer by, StorageId storage) {
        Map<StorageId, Seen> directories = seen.get(by.id());
        return directories == null ? Seen.NOTHING : directories.getOrDefault(storage, Seen.NOTHING);
    }

    /** Returns a copy of everything that the process of {@code by} has observed. */
    public Map<StorageId, Seen> of(ModelPeer by) {
        Map<StorageId, Seen> directories = seen.get(by.id());
        return directories == null ? new TreeMap<>() : new TreeMap<>(directories);
    }

    void forget(ModelPeer dead) {
        seen.remove(dead.id());
        met.remove(dead.id());
    }

    /** Records a new link, and the state that the remote process recovered. */
    void meets(ModelPeer by, Sender theirs, Opening found) {
        BootId last = met.computeIfAbsent(by.id(), _ -> new LinkedHashMap<>()).put(theirs.storage(), found.boot());
        Seen before = of(by, theirs.storage());
        boolean another = !found.boot().equals(last);
        if (another && before.isMoreThan(found.promise(), found.last())) {
            put(by, theirs.storage(), new Seen(before.promise, before.acknowledged, true));
        }
    }

    void delivered(ModelPeer to, Sender from, Message message) {
        Seen before = of(to, from.storage());
        Seen after = before;
        if (message instanceof Message.FollowerInfo info && to.role() == Role.LEADING) {
            after = before.and(info.promise().epoch());
            if (info.last().epoch() == info.promise().epoch()) {
                after = after.and(info.last());
            }
        } else if (message instanceof Message.NewEpoch offer) {
            after = before.and(offer.epoch());
        } else if (message instanceof Message.AckEpoch ack) {
            after = before.and(ack.epoch());
        } else if (message instanceof Message.Ack ack && ack.durable().epoch() == ack.epoch()) {
            after = before.and(ack.durable());
        }
        latest = message;
        change = null;
        if (!after.equals(before)) {
            put(to, from.storage(), after);
            change = new Change(to, from.storage(), before);
        }
    }

    private void put(ModelPeer by, StorageId storage, Seen what) {
        seen.computeIfAbsent(by.id(), _ -> new LinkedHashMap<>()).put(storage, what);
    }

    /** Undoes the observation from a message that was dropped. */
    @SuppressWarnings("ReferenceEquality") // must be this very message, not an equal one
    void dropped(Message message) {
        if (change != null && latest == message) {
            put(change.by, change.storage, change.before);
        }
        change = null;
    }
}
