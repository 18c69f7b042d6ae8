package io.zab.runtime.continuous;

import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.FormationId;
import io.zab.message.Place;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file of the copied log: a head, and then committed batches without a gap.
 *
 * <pre>
 *    0 int  "ZCL", format 1             4 int  CRC32C over bytes 0..3 and 8..length
 *    8 int  length of the head         12      cluster id, 16 bytes
 *   28 long zxid of the start          36 int  its leadership
 *   40 long leader time of the start   48      the layouts of the commands
 * </pre>
 *
 * @param start the record before the first batch, with the latest leader time of the previous file
 * @param headBytes the offset of the first batch
 */
record LogFile(Name name, FormationId cluster, Position start, int headBytes) {
    private static final int MAGIC = 0x5A434C01;
    private static final int FIXED_BYTES = 48;
    private static final int HEAD_BYTES_MAX = 64 << 20;

    /** {@code NUMBER-TIME-NODE.log}. The number orders one node's files, and the time is only for people. */
    record Name(Path path, long number, int node) {
        private static final Pattern PATTERN = Pattern.compile("(\\d{8,18})-\\d{8}T\\d{6}Z-(\\d{1,9})\\.log");
        private static final DateTimeFormatter TIME =
                DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

        static Name of(Path folder, long number, Instant time, int node) {
            String name = String.format(Locale.ROOT, "%08d-%s-%d.log", number, TIME.format(time), node);
            return new Name(folder.resolve(name), number, node);
        }

        static @Nullable Name parse(Path path) {
            Matcher name = PATTERN.matcher(String.valueOf(path.getFileName()));
            return name.matches()
                    ? new Name(path, Long.parseLong(name.group(1)), Integer.parseInt(name.group(2)))
                    : null;
        }

        /** Identifies the files that one node has written into one folder. */
        String series() {
            return path.getParent() + "/" + node;
        }
    }

    /** The head is corrupt. */
    static final class CorruptHead extends IOException {
        private static final long serialVersionUID = 1;

        /** The cluster is unknown, so this only counts for one that has a backup in the same folder. */
        final transient Zxid later;

        CorruptHead(Path path, Zxid later) {
            super(path + " is corrupt at byte 0: it does not start with a valid head");
            this.later = later;
        }
    }

    Path path() {
        return name.path();
    }

    static ByteBuffer encodeHead(FormationId cluster, Position start, byte[] layouts) {
        ByteBuffer head = ByteBuffer.allocate(FIXED_BYTES + layouts.length);
        head.putInt(MAGIC).putInt(0).putInt(head.capacity());
        head.putLong(cluster.value().getMostSignificantBits());
        head.putLong(cluster.value().getLeastSignificantBits());
        head.putLong(start.zxid().value()).putInt(start.place().leadership()).putLong(start.millis());
        head.put(layouts);
        return head.putInt(4, checksum(head.array())).flip();
    }

    /**
     * Reads the head. Returns null if a crash has torn it, so that the file holds nothing.
     *
     * @throws ZabException if the file has a newer format
     */
    static @Nullable LogFile open(Name name) throws IOException {
        byte[] bytes = readHead(name.path());
        if (bytes == null) {
            return null;
        }
        ByteBuffer head = ByteBuffer.wrap(bytes).position(12);
        FormationId cluster = new FormationId(new UUID(head.getLong(), head.getLong()));
        Position start = new Position(new Place(new Zxid(head.getLong()), head.getInt()), head.getLong());
        return new LogFile(name, cluster, start, bytes.length);
    }

    /** Reads the layouts again, because a folder may have thousands of files. */
    byte[] readLayouts() throws IOException {
        byte[] head = readHead(path());
        if (head == null) {
            throw new IOException(path() + " has changed while it was read");
        }
        return Arrays.copyOfRange(head, FIXED_BYTES, head.length);
    }

    private static byte @Nullable [] readHead(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] fixed = in.readNBytes(FIXED_BYTES);
            if (fixed.length < FIXED_BYTES) {
                return null;
            }
            int magic = ByteBuffer.wrap(fixed).getInt(0);
            int length = ByteBuffer.wrap(fixed).getInt(8);
            if (magic >>> 8 == MAGIC >>> 8 && length >= FIXED_BYTES && length <= HEAD_BYTES_MAX) {
                byte[] head = Arrays.copyOf(fixed, length);
                int read = in.readNBytes(head, FIXED_BYTES, length - FIXED_BYTES);
                if (FIXED_BYTES + read == length && ByteBuffer.wrap(head).getInt(4) == checksum(head)) {
                    if (magic != MAGIC) {
                        throw new ZabException(path + " was written by a newer version of zab. Use that version");
                    }
                    return head;
                }
            }
        }
        try (LogReader reader = new LogReader(path, 0, Zxid.NONE)) {
            LogReader.Damage damage = reader.damage();
            if (damage == null) {
                return null;
            }
            throw new CorruptHead(path, damage.later());
        }
    }

    private static int checksum(byte[] head) {
        CRC32C crc = new CRC32C();
        crc.update(head, 0, 4);
        crc.update(head, 8, head.length - 8);
        return (int) crc.getValue();
    }
}
