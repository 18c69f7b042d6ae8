package io.zab.testkit.internal.sim;

import io.zab.Zxid;
import io.zab.protocol.ondisk.Bookmark;
import io.zab.protocol.ondisk.Database;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.disk.SimFolders;
import io.zab.testkit.internal.model.Violation;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** An application's database in one process. Each of its steps is a disk operation, so it may crash or fail. */
final class ModelDatabase implements Database {
    private final SimDisk disk;
    private final long owner;
    private final RandomGenerator random;
    private final Map<Zxid, Long> expected;

    private SimFolders.@Nullable Folder open;

    /** The state, including the open transaction. */
    long value;
    /** Whether a view or a sync is in progress. */
    boolean inUse;

    /** @param expected the right value at the end of each batch */
    ModelDatabase(SimDisk disk, long owner, RandomGenerator random, Map<Zxid, Long> expected) {
        this.disk = disk;
        this.owner = owner;
        this.random = random;
        this.expected = expected;
    }

    SimFolders.Folder folder() {
        return Objects.requireNonNull(open, "the database is closed");
    }

    @Override
    public SortedMap<UUID, Zxid> folders() {
        SortedMap<UUID, Zxid> own = new TreeMap<>();
        disk.folders().all().forEach((id, folder) -> {
            if (id.getMostSignificantBits() == owner) {
                own.put(id, folder.lastCheckpoint());
            }
        });
        return own;
    }

    @Override
    public boolean exists(UUID folder) {
        return disk.folders().all().containsKey(folder);
    }

    @Override
    public UUID create() throws IOException {
        disk.operation("create a database");
        UUID id = new UUID(owner, random.nextLong());
        disk.folders().all().put(id, new SimFolders.Folder());
        return id;
    }

    @Override
    public void delete(UUID folder) {
        try {
            disk.operation("delete a database");
            disk.folders().all().remove(folder);
        } catch (IOException _) {
            // A later start deletes it.
        }
    }

    @Override
    public byte @Nullable [] open(UUID folder) throws IOException {
        disk.operation("open a database");
        open = disk.folders().get(folder);
        value = open.last().value();
        check(open.last());
        return open.last().bookmark();
    }

    @Override
    public void commit(byte[] bookmark) throws IOException {
        disk.operation("commit the database");
        folder().add(new SimFolders.Commit(value, bookmark));
        check(folder().last());
    }

    private void check(SimFolders.Commit commit) {
        Bookmark bookmark = commit.bookmark() == null ? null : Bookmark.decode(commit.bookmark());
        Long right = bookmark == null
                ? Long.valueOf(0)
                : expected.get(bookmark.position().zxid());
        if (right == null || right != commit.value()) {
            throw Violation.of(
                    "D2", "the database of %s differs from the state at %s", disk.describe(), String.valueOf(bookmark));
        }
    }

    @Override
    public void sync() throws IOException {
        sync(folder().last());
    }

    /** Makes only the commits durable that preceded the call, as the contract allows. */
    void sync(SimFolders.Commit through) throws IOException {
        disk.operation("sync the database");
        folder().sync(through);
    }

    @Override
    public void close() {
        if (inUse) {
            throw Violation.of("D4", "the database of %s is closed under a view or a sync", disk.describe());
        }
        open = null;
    }
}
