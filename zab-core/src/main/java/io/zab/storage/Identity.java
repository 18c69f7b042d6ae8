package io.zab.storage;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.message.StorageId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The {@code identity} file, which records the directory's owner as readable text. Only its format ever changes.
 *
 * <pre>
 *   zab data directory
 *   format=3            a start raises the formats 1 and 2
 *   cluster=orders
 *   peer=1
 *   storage=2f1c...     chosen at random when the directory is created
 *   quarantine=1        only if earlier files were quarantined; the number of their folder
 *   crc32c=9a0b1c2d     covers everything before this line
 * </pre>
 *
 * @param quarantine the number of the folder that holds the replaced directory's files, or 0 if there is none
 */
record Identity(String cluster, PeerId peer, StorageId storage, int quarantine, int format) {
    static final String NAME = "identity";
    static final String TEMPORARY = "identity.tmp";

    /** The newest format. Each format allows all that the earlier ones do. */
    static final int FORMAT = 3;

    private static final String BEGINNING = "zab data directory\nformat=";
    private static final int MAX_BYTES = 64 * 1024;
    /** Every later format must keep the first two lines and the last line. */
    private static final Pattern ANY_VERSION =
            Pattern.compile("(zab data directory\nformat=([0-9]{1,9})\n.*)crc32c=([0-9a-f]{8})\n", Pattern.DOTALL);

    private static final Pattern FORM = Pattern.compile("(zab data directory\nformat=[0-9]+\ncluster=([^\n]*)\n"
            + "peer=([0-9]{1,9})\nstorage=([0-9a-f-]{36})\n(?:quarantine=([1-9][0-9]{0,8})\n)?)crc32c=([0-9a-f]{8})\n");

    Identity(String cluster, PeerId peer, StorageId storage, int quarantine) {
        this(cluster, peer, storage, quarantine, FORMAT);
    }

    Identity withNewestFormat() {
        return new Identity(cluster, peer, storage, quarantine);
    }

    /** Writes the file atomically and durably. */
    void write(Disk disk) throws IOException {
        String text = BEGINNING + format + "\ncluster=" + cluster + "\npeer=" + peer + "\nstorage=" + storage + "\n"
                + (quarantine == 0 ? "" : "quarantine=" + quarantine + "\n");
        try (DiskFile file = disk.open(TEMPORARY, true)) {
            file.setSize(0);
            file.write(0, ByteBuffer.wrap((text + "crc32c=" + checksum(text) + "\n").getBytes(StandardCharsets.UTF_8)));
            file.sync();
        }
        disk.rename(TEMPORARY, NAME);
        disk.syncDirectory("");
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    /**
     * Reads the file.
     *
     * @throws Corruption if it is invalid
     * @throws NewerFormat if a newer version wrote it
     */
    static Identity read(Disk disk) throws IOException {
        String text;
        try (DiskFile file = disk.open(NAME, false)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES));
            file.read(0, bytes);
            text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
        }
        int format = 1;
        while (format < FORMAT && !text.startsWith(BEGINNING + format + "\n")) {
            format++;
        }
        if (!text.startsWith(BEGINNING + format + "\n")) {
            refuseNewer(text);
        }
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new Corruption(NAME, 0, "the file is not a valid identity file");
        }
        if (!matcher.group(6).equals(checksum(matcher.group(1)))) {
            throw new Corruption(
                    NAME,
                    matcher.start(6),
                    "checksum " + matcher.group(6) + " stored and " + checksum(matcher.group(1)) + " computed");
        }
        try {
            return new Identity(
                    matcher.group(2),
                    PeerId.of(Integer.parseInt(matcher.group(3))),
                    new StorageId(UUID.fromString(matcher.group(4))),
                    matcher.group(5) == null ? 0 : Integer.parseInt(matcher.group(5)),
                    format);
        } catch (IllegalArgumentException e) {
            throw new Corruption(NAME, 0, String.valueOf(e.getMessage()));
        }
    }

    /** A higher format number counts only if the checksum is valid. Otherwise it is corruption. */
    private static void refuseNewer(String text) throws NewerFormat {
        Matcher any = ANY_VERSION.matcher(text);
        if (any.matches()
                && Integer.parseInt(any.group(2)) > FORMAT
                && any.group(3).equals(checksum(any.group(1)))) {
            throw new NewerFormat(NAME, Integer.parseInt(any.group(2)), FORMAT);
        }
    }

    /**
     * Checks that the directory belongs to the given cluster and peer.
     *
     * @throws DataDirectoryException if it does not; the message names both values
     */
    void check(String expectedCluster, PeerId expectedPeer, String where) {
        if (!cluster.equals(expectedCluster)) {
            throw new DataDirectoryException(
                    where + " belongs to cluster \"" + cluster + "\", but this node belongs to cluster \""
                            + expectedCluster + "\". If this is the node's directory, set cluster(\"" + cluster
                            + "\"). Otherwise give it the directory of its own cluster.");
        }
        if (!peer.equals(expectedPeer)) {
            throw new DataDirectoryException(where + " belongs to peer " + peer + " of cluster \"" + cluster
                    + "\", but this node is peer " + expectedPeer + ". Give it its own directory, or an empty one.");
        }
    }
}
