package io.zab.storage;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the {@code meta} file. Its two slots are one sector each, lie 4 KiB apart and are written
 * alternately, so a torn write leaves the previous slot intact.
 *
 * <pre>
 *   slot of number n at (n mod 2) * 4096      slot = the same 256 bytes twice
 *    0 int  "ZME", format 1      4 int  CRC32C over bytes 8..256
 *    8 long number              16 long accepted epoch     24 int leader (0: none)    28 int 0
 *   32 long generation          40 long start              48 long segment
 *   56 long base snapshot       64 long durable bound      72 long commit point at the last truncation
 *   80 long salt of the spare  88 zeros
 * </pre>
 *
 * <p>A checksum cannot distinguish a torn write from later corruption. Each slot therefore holds two copies: one
 * corrupt byte in the newest slot leaves a valid copy, so the accepted epoch is not lost.
 */
final class MetaFile {
    static final String NAME = "meta";
    private static final int SLOT_DISTANCE = 4096;
    private static final int COPY_BYTES = 256;
    private static final int SLOT_BYTES = 2 * COPY_BYTES;
    private static final int MAGIC = 0x5A4D4501;
    /** No directory reaches this slot number or generation. Higher ones could overflow a long or a segment's name. */
    private static final long COUNTER_MAX = 1L << 59;

    private MetaFile() {}

    /**
     * The result of reading the file.
     *
     * @param meta the newest slot
     * @param notes descriptions of anomalies that a clean shutdown would not leave
     */
    record Found(Meta meta, List<String> notes) {}

    /** Writes and fsyncs one slot, leaving the previous slot untouched. */
    static void write(DiskFile file, Meta meta) throws IOException {
        ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
        for (int copy = 0; copy < SLOT_BYTES; copy += COPY_BYTES) {
            put(slot, copy, meta);
        }
        file.write(meta.number() % 2 * SLOT_DISTANCE, slot);
        file.sync();
    }

    private static void put(ByteBuffer slot, int at, Meta meta) {
        PeerId leader = meta.promise().leader();
        slot.putInt(at, MAGIC).putLong(at + 8, meta.number());
        slot.putLong(at + 16, meta.promise().epoch()).putInt(at + 24, leader == null ? 0 : leader.value());
        slot.putLong(at + 32, meta.generation()).putLong(at + 40, meta.start().value());
        slot.putLong(at + 48, meta.segment().value())
                .putLong(at + 56, meta.base().value());
        slot.putLong(at + 64, meta.bound().value());
        slot.putLong(at + 72, meta.committed().value());
        slot.putLong(at + 80, meta.spare());
        slot.putInt(at + 4, checksum(slot, at));
    }

    private static int checksum(ByteBuffer slot, int at) {
        CRC32C crc = new CRC32C();
        crc.update(slot.slice(at + 8, COPY_BYTES - 8));
        return (int) crc.getValue();
    }

    /**
     * Reads the newest slot.
     *
     * @throws Corruption if neither slot is valid
     * @throws NewerFormat if a newer version wrote either slot
     */
    static Found read(DiskFile file) throws IOException {
        List<String> notes = new ArrayList<>();
        Meta newest = find(file, notes);
        if (newest == null) {
            throw new Corruption(NAME, 0, "neither slot has a copy with a valid checksum");
        }
        return new Found(newest, notes);
    }

    /** Returns the newest valid slot, or null if there is none. Adds anomalies to {@code notes}. */
    static @Nullable Meta find(DiskFile file, List<String> notes) throws IOException {
        Meta newest = null;
        for (int parity = 0; parity < 2; parity++) {
            Meta found = readSlot(file, parity, notes);
            if (found != null && (newest == null || found.number() > newest.number())) {
                newest = found;
            }
        }
        return newest;
    }

    private static @Nullable Meta readSlot(DiskFile file, int parity, List<String> notes) throws IOException {
        ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
        int offset = parity * SLOT_DISTANCE;
        int length = file.read(offset, slot);
        Meta first = decode(slot, 0, parity);
        Meta second = decode(slot, COPY_BYTES, parity);
        if (first != null && second != null) {
            if (first.equals(second)) {
                return first;
            }
            notes.add("meta: the write of the slot at offset " + offset + " was interrupted");
            return first.number() > second.number() ? first : second;
        }
        if (first != null || second != null) {
            notes.add("meta: a copy in the slot at offset " + offset + " is corrupt; using the other copy");
            return first != null ? first : second;
        }
        if (length > 0 && !isZero(slot)) {
            notes.add("meta: the slot at offset " + offset + " is corrupt, or its write was interrupted");
        }
        return null;
    }

    private static boolean isZero(ByteBuffer slot) {
        for (int i = 0; i < SLOT_BYTES; i++) {
            if (slot.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    /** Whether every field is in its range. A valid checksum does not prove that zab wrote the copy. */
    private static boolean isPossible(ByteBuffer copy) {
        boolean possible = isWithin(copy.getLong(8), COUNTER_MAX)
                && isWithin(copy.getLong(16), Zxid.MAX_EPOCH)
                && isWithin(copy.getInt(24), PeerId.MAX)
                && isWithin(copy.getLong(32), COUNTER_MAX);
        for (int zxid = 40; zxid <= 72; zxid += Long.BYTES) {
            possible &= copy.getLong(zxid) >= 0;
        }
        return possible;
    }

    private static boolean isWithin(long value, long max) {
        return value >= 0 && value <= max;
    }

    private static @Nullable Meta decode(ByteBuffer slot, int at, int parity) throws NewerFormat {
        NewerFormat.check(NAME, slot, at, COPY_BYTES, MAGIC);
        if (slot.getInt(at) != MAGIC || slot.getInt(at + 4) != checksum(slot, at)) {
            return null;
        }
        long number = slot.getLong(at + 8);
        if (number % 2 != parity) {
            return null; // a valid slot at the wrong offset comes from a misdirected write
        }
        if (!isPossible(slot.slice(at, COPY_BYTES))) {
            return null;
        }
        int leader = slot.getInt(at + 24);
        return new Meta(
                number,
                new Promise(slot.getLong(at + 16), leader == 0 ? null : PeerId.of(leader)),
                slot.getLong(at + 32),
                new Zxid(slot.getLong(at + 40)),
                new Zxid(slot.getLong(at + 48)),
                new Zxid(slot.getLong(at + 56)),
                new Zxid(slot.getLong(at + 64)),
                new Zxid(slot.getLong(at + 72)),
                slot.getLong(at + 80));
    }
}
