package io.zab.testkit.internal.operator;

import io.zab.PeerId;
import io.zab.storage.DiskFile;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.sim.SimDirectories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The disk of one machine, and the operator errors that can affect its data directory. */
final class MachineDisk {
    private static final int SEGMENT_BYTES = 600;
    /** One process in this many gets a {@link WriteOrderCheck}. */
    private static final int WRITE_ORDER_CHECK_EVERY = 32;

    private final PeerId owner;
    private final SimDisk disk;
    private final SplittableRandom random;
    private final List<SimDisk> copies = new ArrayList<>();

    MachineDisk(PeerId owner, SplittableRandom random) {
        this.owner = owner;
        this.random = random;
        this.disk = new SimDisk("disk" + owner, random.split());
    }

    /** Takes a backup of the synced contents. */
    void copy() {
        copies.add(disk.copy(true, random.split()));
    }

    /** Restores a random backup, if there is one. */
    void rollBack() {
        if (!copies.isEmpty()) {
            disk.become(copies.get(random.nextInt(copies.size())));
        }
    }

    /** Restores the latest backup. */
    void rollBackToLatest() {
        disk.become(copies.get(copies.size() - 1));
    }

    /** Replaces the directory with a copy of another machine's. */
    void becomeCopyOf(MachineDisk original) {
        disk.become(original.disk.copy(true, random.split()));
    }

    /** Moves the directory file by file, as an object store would, which drops empty folders. */
    void moveFileByFile() throws IOException {
        SimDisk moved = new SimDisk(disk.describe(), random.split());
        for (String name : disk.files()) {
            for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
                moved.createFolder(name.substring(0, slash));
            }
            try (DiskFile from = disk.open(name, false);
                    DiskFile to = moved.open(name, true)) {
                ByteBuffer bytes = ByteBuffer.allocate(disk.size(name));
                from.read(0, bytes);
                to.write(0, bytes.flip());
            }
        }
        disk.become(moved.copy(false, random.split()));
    }

    /** Deletes the directory. */
    void wipe() {
        disk.wipe();
    }

    /** Makes the disk ignore syncs until the next power loss. */
    void ignoreSyncs() {
        disk.lie();
    }

    /** Simulates a process crash or a power loss, at random. */
    void crash() {
        if (random.nextBoolean()) {
            disk.powerLoss();
        } else {
            disk.processCrash();
        }
    }

    /** Opens a copy of the directory for inspection. */
    Store openCopy() throws IOException {
        return open(disk.copy(false, random.split()));
    }

    Store open() throws IOException {
        return open(disk);
    }

    private Store open(SimDisk from) throws IOException {
        return SimDirectories.PRODUCTION.open(from, owner, SEGMENT_BYTES, random.split());
    }

    /**
     * Occasionally returns a check for the directory just opened. Never does so if syncs are ignored, because the
     * recovered state is then not durable.
     */
    @Nullable
    WriteOrderCheck maybeWriteOrderCheck() throws IOException {
        return random.nextInt(WRITE_ORDER_CHECK_EVERY) == 0 && !disk.lies()
                ? new WriteOrderCheck(disk, this::open, random.split())
                : null;
    }
}
