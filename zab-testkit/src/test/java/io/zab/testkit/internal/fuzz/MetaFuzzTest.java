package io.zab.testkit.internal.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Fuzzes the meta and identity files. The input's first byte holds flags, and the rest replaces one of these files in
 * a valid directory. The input omits the gap between the two meta slots.
 */
class MetaFuzzTest implements FuzzTarget {
    private static final int IDENTITY = 1;
    private static final int KEEP_CHECKSUMS = 2;

    private static final int COPY_BYTES = 256;
    private static final int SLOT_BYTES = 512;
    private static final int SECOND_SLOT = 4096;
    private static final String CHECKSUM_KEY = "crc32c=";

    private final SampleDirectory directory = new SampleDirectory(false, 1, new byte[1]);

    MetaFuzzTest() throws IOException {}

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void mutatedMetaAndIdentityAreRecoveredRefusedOrQuarantined() throws IOException {
        Fuzzing.runMutations(this, 1, 2000);
    }

    @Override
    public List<byte[]> seeds() {
        byte[] meta = directory.file("meta");
        byte[] identity = directory.file("identity");
        return List.of(
                ByteBuffer.allocate(1 + 2 * SLOT_BYTES)
                        .put((byte) 0)
                        .put(meta, 0, SLOT_BYTES)
                        .put(meta, SECOND_SLOT, SLOT_BYTES)
                        .array(),
                ByteBuffer.allocate(1 + identity.length)
                        .put((byte) IDENTITY)
                        .put(identity)
                        .array(),
                ((char) IDENTITY
                                + new String(identity, ISO_8859_1)
                                        .replace(CHECKSUM_KEY, "quarantine=1\n" + CHECKSUM_KEY))
                        .getBytes(ISO_8859_1));
    }

    @Override
    public boolean parse(byte[] input) throws IOException {
        if (input.length == 0) {
            return false;
        }
        boolean repair = (input[0] & KEEP_CHECKSUMS) == 0;
        byte[] content = Arrays.copyOfRange(input, 1, input.length);
        return SampleDirectory.recovers(
                (input[0] & IDENTITY) == 0
                        ? directory.with("meta", meta(content, repair))
                        : directory.with("identity", repair ? repairIdentity(content) : content));
    }

    private static byte[] meta(byte[] slots, boolean repair) {
        for (int at = 0; repair && at + COPY_BYTES <= slots.length; at += COPY_BYTES) {
            Checksums.repairVersioned(slots, at, COPY_BYTES);
        }
        if (slots.length <= SLOT_BYTES) {
            return slots;
        }
        return ByteBuffer.allocate(SECOND_SLOT + slots.length - SLOT_BYTES)
                .put(0, slots, 0, SLOT_BYTES)
                .put(SECOND_SLOT, slots, SLOT_BYTES, slots.length - SLOT_BYTES)
                .array();
    }

    private static byte[] repairIdentity(byte[] identity) {
        String text = new String(identity, ISO_8859_1);
        int end = text.lastIndexOf(CHECKSUM_KEY);
        if (end < 0) {
            return identity;
        }
        String checksum = HexFormat.of().toHexDigits(Checksums.of(identity, 0, end));
        return (text.substring(0, end) + CHECKSUM_KEY + checksum + "\n").getBytes(ISO_8859_1);
    }
}
