package io.zab.testkit.internal.disk;

import io.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The model databases on a {@link SimDisk}. Each holds one number, and a crash returns it to any commit since its last sync. */
public final class SimFolders {
    /** What one commit has stored. A new database has no bookmark. */
    public record Commit(long value, byte @Nullable [] bookmark) {}

    /** One database. */
    public static final class Folder {
        /** The last synced commit, and the later ones. */
        private final List<Commit> commits = new ArrayList<>(List.of(new Commit(0, null)));

        private Zxid lastCheckpoint = Zxid.NONE;

        public Commit last() {
            return commits.getLast();
        }

        public void add(Commit commit) {
            commits.add(commit);
        }

        /** Makes the commits up to this one durable. */
        public void sync(Commit through) {
            commits.subList(0, Math.max(0, commits.indexOf(through))).clear();
        }

        public Zxid lastCheckpoint() {
            return lastCheckpoint;
        }

        /** Makes the folder's name durable for a checkpoint. */
        public void pin(Zxid checkpoint) {
            lastCheckpoint = checkpoint;
        }

        private void returnTo(int index) {
            Commit kept = commits.get(index);
            commits.clear();
            commits.add(kept);
        }
    }

    private final SortedMap<UUID, Folder> folders = new TreeMap<>();

    /** Returns the folders, which the caller may change. */
    public SortedMap<UUID, Folder> all() {
        return folders;
    }

    public Folder get(UUID id) {
        return Objects.requireNonNull(folders.get(id), "no such folder");
    }

    /** A database may keep its commits in memory until a sync, so the crash of a process also loses some. */
    void crash(SplittableRandom random) {
        for (Folder folder : folders.values()) {
            int kept = random.nextInt(folder.commits.size());
            folder.commits.subList(kept + 1, folder.commits.size()).clear();
        }
    }

    void powerLoss(SplittableRandom random) {
        folders.values().removeIf(folder -> folder.lastCheckpoint.equals(Zxid.NONE) && random.nextBoolean());
        folders.values().forEach(folder -> folder.returnTo(random.nextInt(folder.commits.size())));
    }

    /** Replaces the folders with synced copies of others, as of their last sync or their last commit. */
    void copy(SimFolders source, boolean asSynced) {
        folders.clear();
        source.folders.forEach((id, original) -> {
            Folder copy = new Folder();
            copy.commits.set(0, asSynced ? original.commits.getFirst() : original.last());
            copy.lastCheckpoint = original.lastCheckpoint;
            folders.put(id, copy);
        });
    }
}
