package io.zab.testkit.internal.fuzz;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Fuzzes log segments and the batches in them. The input's first byte holds flags, and the rest replaces one segment
 * of a valid directory.
 */
class LogFuzzTest implements FuzzTarget {
    private static final int NEWEST_SEGMENT = 1;
    private static final int STOPPED_CLEANLY = 2;
    private static final int KEEP_CHECKSUMS = 4;

    private static final int SECTOR_BYTES = 512;
    private static final int GROUP_HEADER_BYTES = 64;

    private final SampleDirectory killed = new SampleDirectory(false, 1, new byte[1]);
    private final SampleDirectory stopped = new SampleDirectory(true, 1, new byte[1]);

    LogFuzzTest() throws IOException {}

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void mutatedSegmentsAreRecoveredOrQuarantined() throws IOException {
        Fuzzing.runMutations(this, 1, 2000);
    }

    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (int flags = 0; flags < KEEP_CHECKSUMS; flags++) {
            // Each segment has two groups. Zeros may follow them.
            byte[] segment = Arrays.copyOf(directory(flags).file(path(flags)), 2 * SECTOR_BYTES);
            seeds.add(ByteBuffer.allocate(1 + segment.length)
                    .put((byte) flags)
                    .put(segment)
                    .array());
        }
        return seeds;
    }

    @Override
    public boolean parse(byte[] input) throws IOException {
        if (input.length == 0) {
            return false;
        }
        int flags = input[0];
        byte[] segment = Arrays.copyOfRange(input, 1, input.length);
        if ((flags & KEEP_CHECKSUMS) == 0) {
            repair(segment);
        }
        return SampleDirectory.recovers(directory(flags).with(path(flags), segment));
    }

    private SampleDirectory directory(int flags) {
        return (flags & STOPPED_CLEANLY) == 0 ? killed : stopped;
    }

    private String path(int flags) {
        return directory(flags).paths("log/").get(flags & NEWEST_SEGMENT);
    }

    private static void repair(byte[] segment) {
        for (int group = 0; group + GROUP_HEADER_BYTES <= segment.length; group += SECTOR_BYTES) {
            if (segment[group] == 'Z') {
                Checksums.repairVersioned(segment, group, GROUP_HEADER_BYTES);
                int at = group + GROUP_HEADER_BYTES;
                int length;
                do {
                    length = Checksums.repairBatch(segment, at);
                    at += length;
                } while (length > 0);
            }
        }
    }
}
