package io.zab.recipes.internal.state.config;

import io.zab.Codec;
import io.zab.Snapshot;
import io.zab.collect.PersistentMap;
import io.zab.recipes.internal.format.config.ConfigView.KeyChange;
import io.zab.recipes.internal.format.config.ConfigView.Revision;
import io.zab.recipes.internal.format.config.Revisions;
import io.zab.recipes.internal.state.Section;
import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * The latest revisions, in immutable chunks. A write copies only the chunks at the two ends, and seldom changes the
 * tree between them. A snapshot stores it like two tables: the revisions by zxid, and the trim point under key 0.
 */
public final class ChangeLog implements Section {
    private static final int CHUNK_REVISIONS = 32;
    private static final Revision[] NONE = {};
    private static final Codec<Stored> CODEC = Codec.records(Stored.class);

    private record Stored(long zxid, List<KeyChange> changes, long charge) {}

    private Revision[] oldest = NONE;
    /** By the zxid of each chunk's last revision. */
    private PersistentMap<Long, Revision[]> middle = PersistentMap.empty();

    private Revision[] newest = NONE;
    private long bytes;
    private long trimmedThrough;

    Revisions view() {
        return new Revisions(oldest, middle, newest);
    }

    /** Returns the zxid of the last revision that was removed; 0 if none was. */
    long trimmedThrough() {
        return trimmedThrough;
    }

    /** Appends a revision, which must be later than all others. */
    void add(Revision revision) {
        newest = Arrays.copyOf(newest, newest.length + 1);
        newest[newest.length - 1] = revision;
        bytes += revision.charge();
        if (newest.length == CHUNK_REVISIONS) {
            middle = middle.put(revision.zxid(), newest);
            newest = NONE;
        }
    }

    Revision removeOldest() {
        if (oldest.length == 0) {
            PersistentMap.Node<Long, Revision[]> chunk = middle.first();
            if (chunk == null) {
                oldest = newest;
                newest = NONE;
            } else {
                oldest = chunk.value();
                middle = middle.remove(chunk.key());
            }
        }
        Revision removed = oldest[0];
        oldest = Arrays.copyOfRange(oldest, 1, oldest.length);
        bytes -= removed.charge();
        trimmedThrough = removed.zxid();
        return removed;
    }

    @Override
    public int size() {
        return oldest.length + middle.size() * CHUNK_REVISIONS + newest.length;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public Snapshot snapshot() {
        Revisions view = view();
        int size = size();
        long trimmed = trimmedThrough;
        return out -> {
            out.writeInt(size);
            for (Revision each = view.after(Long.MIN_VALUE); each != null; each = view.after(each.zxid())) {
                CODEC.write(new Stored(each.zxid(), each.changes(), each.charge()), out);
            }
            out.writeInt(trimmed == 0 ? 0 : 1);
            if (trimmed != 0) {
                out.writeLong(0);
                out.writeLong(trimmed);
            }
        };
    }

    @Override
    public Runnable read(DataInput in) throws IOException {
        ChangeLog read = new ChangeLog();
        for (int left = in.readInt(); left > 0; left--) {
            Stored stored = CODEC.read(in);
            read.add(Revision.of(stored.zxid, stored.changes, stored.charge));
        }
        if (in.readInt() > 0) {
            in.readLong();
            read.trimmedThrough = in.readLong();
        }
        return () -> install(read);
    }

    @Override
    public void clear() {
        install(new ChangeLog());
    }

    private void install(ChangeLog other) {
        oldest = other.oldest;
        middle = other.middle;
        newest = other.newest;
        bytes = other.bytes;
        trimmedThrough = other.trimmedThrough;
    }
}
