package io.zab.testkit.internal.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The contents of one file: the page cache, the media, and the unsynced changes between them. */
final class SimInode {
    /** An unsynced change. {@code bytes} is empty for a resize. */
    private record Change(long position, byte[] bytes, boolean resize) {}

    private SimContent cache = new SimContent();
    private SimContent media = new SimContent();
    private final List<Change> unsynced = new ArrayList<>();

    int size() {
        return cache.size();
    }

    int read(long position, ByteBuffer into) {
        return cache.read(position, into);
    }

    void write(long position, ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        unsynced.add(new Change(position, copy, false));
        cache.write((int) position, copy, 0, copy.length);
    }

    void setSize(long newSize) {
        unsynced.add(new Change(newSize, new byte[0], true));
        cache.resize((int) newSize);
    }

    /** Flips bits of the byte at {@code offset}. */
    void corrupt(int offset, int bits) {
        corrupt(offset, new byte[] {(byte) (copy(offset, 1)[0] ^ bits)});
    }

    /** Overwrites the cache and the media at {@code offset}. */
    void corrupt(int offset, byte[] bytes) {
        for (SimContent content : List.of(cache, media)) {
            if (offset < content.size()) {
                content.write(offset, bytes.clone(), 0, Math.min(bytes.length, content.size() - offset));
            }
        }
    }

    /** Reads bytes from the cache, padding with zeros past the end. */
    byte[] copy(int offset, int length) {
        byte[] copy = new byte[length];
        cache.read(offset, ByteBuffer.wrap(copy));
        return copy;
    }

    /** Returns a fully synced copy of either the media or the cache. */
    SimInode copy(boolean ofMedia) {
        SimInode copy = new SimInode();
        copy.cache = (ofMedia ? media : cache).copy();
        copy.media = copy.cache.copy();
        return copy;
    }

    /** Returns a copy with the same synced and unsynced contents. */
    SimInode exactCopy() {
        SimInode copy = new SimInode();
        copy.cache = cache.copy();
        copy.media = media.copy();
        copy.unsynced.addAll(unsynced);
        return copy;
    }

    /** Writes the first {@code count} unsynced changes to the media. */
    void sync(int count) {
        for (int i = 0; i < count; i++) {
            apply(unsynced.get(i), null);
        }
        unsynced.subList(0, count).clear();
    }

    int unsynced() {
        return unsynced.size();
    }

    /**
     * Simulates a failed fsync. File systems differ: unwritten pages may be marked clean and never written, or the
     * cache may revert to the old contents. Some changes may have reached the media.
     */
    void syncFailed(SplittableRandom random) {
        switch (random.nextInt(5)) {
            case 0, 1 -> unsynced.removeIf(_ -> random.nextBoolean());
            case 2 -> unsynced.clear();
            case 3 -> loseUnsynced();
            default -> {
                sync(random.nextInt(unsynced.size() + 1));
                unsynced.clear();
            }
        }
    }

    /** Simulates a power loss. Any subset of the unsynced sectors may have reached the media. */
    void powerLoss(SplittableRandom random) {
        int mode = random.nextInt(5);
        int kept = random.nextInt(unsynced.size() + 1);
        for (int i = 0; i < unsynced.size(); i++) {
            boolean keep = mode == 1 || mode == 2 && i < kept || mode >= 3 && random.nextInt(4) > 0;
            if (keep) {
                boolean torn = mode >= 3 && random.nextBoolean() || mode == 2 && i == kept - 1;
                apply(unsynced.get(i), torn ? random : null);
            }
        }
        unsynced.clear();
        cache = media.copy();
    }

    /** Discards all unsynced changes. */
    void loseUnsynced() {
        unsynced.clear();
        cache = media.copy();
    }

    private void apply(Change change, @Nullable SplittableRandom tear) {
        int position = (int) change.position;
        if (change.resize) {
            media.resize(position);
            return;
        }
        int end = position + change.bytes.length;
        if (tear == null) {
            media.write(position, change.bytes, 0, change.bytes.length);
            return;
        }
        for (int at = position; at < end; ) {
            int next = Math.min(end, SimContent.nextSector(at));
            if (tear.nextBoolean()) {
                media.write(at, change.bytes, at - position, next - at);
            }
            at = next;
        }
        if (media.size() < end) {
            media.resize(end);
        }
    }
}
