package io.zab.testkit.copies;

import io.zab.PeerId;
import io.zab.storage.DiskFile;
import io.zab.storage.Store;
import io.zab.testkit.disk.SimDisk;
import io.zab.testkit.sim.SimDirectories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The disk of one machine, and what people do to the directory on it. */
final class Drive {
    private static final int SEGMENT_BYTES = 600;
    /** One process in so many has a {@link WriteOrderCheck}. */
    private static final int HASTY_LIVES = 32;

    private final PeerId owner;
    private final SimDisk disk;
    private final SplittableRandom random;
    private final List<SimDisk> copies = new ArrayList<>();

    Drive(PeerId owner, SplittableRandom random) {
        this.owner = owner;
        this.random = random;
        this.disk = new SimDisk("disk" + owner, random.split());
    }

    /** Somebody keeps what a power loss would leave of it. */
    void copy() {
        copies.add(disk.copy(true, random.split()));
    }

    /** Somebody puts one of the copies, if there are any, in the place of the directory. */
    void putBack() {
        if (!copies.isEmpty()) {
            disk.become(copies.get(random.nextInt(copies.size())));
        }
    }

    /** The same with the copy that was made last. */
    void putBackLatest() {
        disk.become(copies.get(copies.size() - 1));
    }

    /** Somebody copies the directory of another machine here. */
    void becomeCopyOf(Drive original) {
        disk.become(original.disk.copy(true, random.split()));
    }

    /** Somebody moves the directory by way of something that knows only files, as an object store does: empty folders are gone. */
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

    /** Somebody deletes the directory. */
    void wipe() {
        disk.wipe();
    }

    /** It takes syncs for done without doing them, until the power is lost. */
    void lie() {
        disk.lie();
    }

    /** Its process is gone, and perhaps the power is. */
    void crash() {
        if (random.nextBoolean()) {
            disk.powerLoss();
        } else {
            disk.processCrash();
        }
    }

    /** Opens a copy of the directory as a process would, to look at it. */
    Store look() throws IOException {
        return open(disk.copy(false, random.split()));
    }

    Store open() throws IOException {
        return open(disk);
    }

    private Store open(SimDisk from) throws IOException {
        return SimDirectories.PRODUCTION.open(from, owner, SEGMENT_BYTES, random.split());
    }

    /** Now and then one, of the directory that has just been opened. Not on a drive that lies: what was opened there is not durable, so a twin could go back behind it. */
    @Nullable
    WriteOrderCheck drawTwin() throws IOException {
        return random.nextInt(HASTY_LIVES) == 0 && !disk.lies()
                ? new WriteOrderCheck(disk, this::open, random.split())
                : null;
    }
}
