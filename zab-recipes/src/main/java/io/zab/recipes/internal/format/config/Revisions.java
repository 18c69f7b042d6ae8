package io.zab.recipes.internal.format.config;

import io.zab.collect.PersistentMap;
import io.zab.recipes.internal.format.config.ConfigView.Revision;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The change log at one moment, in chunks. */
public record Revisions(Revision[] oldest, PersistentMap<Long, Revision[]> middle, Revision[] newest) {
    /** Returns the first revision after a zxid; null if there is none. */
    @Nullable
    public Revision after(long zxid) {
        Revision found = firstAfter(oldest, zxid);
        if (found != null) {
            return found;
        }
        PersistentMap.Node<Long, Revision[]> chunk = middle.higher(zxid);
        return firstAfter(chunk == null ? newest : chunk.value(), zxid);
    }

    private static @Nullable Revision firstAfter(Revision[] chunk, long zxid) {
        if (chunk.length == 0 || chunk[chunk.length - 1].zxid() <= zxid) {
            return null;
        }
        int at = 0;
        while (chunk[at].zxid() <= zxid) {
            at++;
        }
        return chunk[at];
    }

    /** Returns the zxid of the last revision at or before a zxid; 0 if there is none. */
    public long floor(long zxid) {
        PersistentMap.Node<Long, Revision[]> chunk = middle.floor(zxid);
        long found = chunk == null ? 0 : chunk.key();
        for (Revision next = after(found); next != null && next.zxid() <= zxid; next = after(found)) {
            found = next.zxid();
        }
        return found;
    }

    /** Returns a log of these revisions. */
    static Revisions of(List<Revision> revisions) {
        PersistentMap<Long, Revision[]> chunks = PersistentMap.empty();
        for (Revision revision : revisions) {
            chunks = chunks.put(revision.zxid(), new Revision[] {revision});
        }
        return new Revisions(new Revision[0], chunks, new Revision[0]);
    }
}
