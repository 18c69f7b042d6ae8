package io.zab.testkit.internal.sim;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.storage.DiskFile;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.model.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * Checks, on a copy of a newly opened directory, that invalid starts are refused: with another peer id, or with a
 * newer disk format.
 */
final class StartTrials {
    /** Each trial runs on one in this many starts. */
    private static final int EVERY = 24;
    /** The size of one copy of a {@code meta} slot: three magic bytes, the format version, a checksum and the body. */
    private static final int SLOT_BYTES = 256;

    private final Options options;
    private final SplittableRandom random;

    StartTrials(Options options) {
        this.options = options;
        this.random = Randoms.of(options.seed, "starts that are tried");
    }

    void maybeRun(SimDisk disk, PeerId self) throws IOException {
        switch (random.nextInt(EVERY)) {
            case 0 -> requireRefused(disk.copy(false, random), PeerId.of(self.value() + 1), "belongs to peer " + self);
            case 1 -> requireRefused(upgraded(disk.copy(false, random)), self, "has format 2");
            default -> {}
        }
    }

    /** Requires that opening fails with the given message and leaves the directory unchanged. */
    private void requireRefused(SimDisk copy, PeerId as, String why) throws IOException {
        long before = copy.operations();
        String outcome = "nothing";
        try {
            SimDirectories.PRODUCTION.open(copy, as, options.segmentBytes, random);
        } catch (DataDirectoryException refusal) {
            outcome = String.valueOf(refusal.getMessage());
        }
        if (!outcome.contains(why) || copy.operations() != before) {
            throw Violation.of(
                    "Refusal",
                    "%s %s and must be refused unchanged, but peer %s made %d changes and reported: %s",
                    copy.describe(),
                    why,
                    as,
                    copy.operations() - before,
                    outcome);
        }
    }

    private SimDisk upgraded(SimDisk copy) throws IOException {
        byte[] slot = new byte[SLOT_BYTES];
        random.nextBytes(slot);
        ByteBuffer bytes = ByteBuffer.wrap(slot).put(0, new byte[] {'Z', 'M', 'E', 2});
        CRC32C crc = new CRC32C();
        crc.update(slot, 0, 4);
        crc.update(slot, 8, SLOT_BYTES - 8);
        try (DiskFile meta = copy.open("meta", false)) {
            meta.write(0, bytes.putInt(4, (int) crc.getValue()));
        }
        return copy;
    }
}
