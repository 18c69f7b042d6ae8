package io.zab.testkit.internal.disk;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The file and folder names of a disk, both as processes see them and as a power loss would leave them. A name change
 * is durable once its folder is synced. Until then it may be lost, independently of other names and of the file's
 * contents.
 */
final class SimNames {
    private sealed interface Change {
        record Folder(String name) implements Change {}

        record Put(String name, SimInode inode) implements Change {}

        record Remove(String name) implements Change {}

        record Rename(String from, String to, SimInode inode) implements Change {}
    }

    private record Pending(String folder, Change change) {}

    private final TreeMap<String, SimInode> files = new TreeMap<>();
    private final TreeSet<String> folders = new TreeSet<>();
    private final TreeMap<String, SimInode> durableFiles = new TreeMap<>();
    private final TreeSet<String> durableFolders = new TreeSet<>();
    private final List<Pending> pending = new ArrayList<>();

    static String folderOf(String name) {
        int slash = name.lastIndexOf('/');
        return slash < 0 ? "" : name.substring(0, slash);
    }

    // ---- Visible state

    /** Returns the paths of all files, sorted. */
    List<String> files() {
        return List.copyOf(files.keySet());
    }

    /** Returns the names of the files in a folder, sorted. */
    List<String> in(String folder) {
        int begins = folder.isEmpty() ? 0 : folder.length() + 1;
        List<String> found = new ArrayList<>();
        for (String name : files.keySet()) {
            if (name.lastIndexOf('/') + 1 == begins && name.startsWith(folder)) {
                found.add(name.substring(begins));
            }
        }
        return found;
    }

    @Nullable
    SimInode file(String name) {
        return files.get(name);
    }

    boolean hasFolder(String name) {
        return folders.contains(name);
    }

    void put(String name, SimInode inode) {
        files.put(name, inode);
        pending.add(new Pending(folderOf(name), new Change.Put(name, inode)));
    }

    void putFolder(String name) {
        folders.add(name);
        pending.add(new Pending(folderOf(name), new Change.Folder(name)));
    }

    void rename(String from, String to, SimInode inode) {
        files.remove(from);
        files.put(to, inode);
        pending.add(new Pending(folderOf(to), new Change.Rename(from, to, inode)));
    }

    void remove(String name) {
        files.remove(name);
        pending.add(new Pending(folderOf(name), new Change.Remove(name)));
    }

    // ---- Durable state

    void sync(String folder) {
        if (pending.isEmpty()) {
            return;
        }
        List<Pending> synced = new ArrayList<>();
        for (Pending one : pending) {
            if (one.folder.equals(folder)) {
                synced.add(one);
            }
        }
        pending.removeIf(one -> one.folder.equals(folder));
        for (Pending one : synced) {
            makeDurable(one.change);
            if (one.change instanceof Change.Rename rename) {
                // Drop the pending creation of the old name, so that a later sync of its folder does not bring it back.
                pending.removeIf(earlier -> earlier.change instanceof Change.Put put
                                && put.name.equals(rename.from)
                                && put.inode == rename.inode
                        || earlier.change instanceof Change.Rename before
                                && before.to.equals(rename.from)
                                && before.inode == rename.inode);
            }
        }
    }

    private void makeDurable(Change change) {
        switch (change) {
            case Change.Folder folder -> durableFolders.add(folder.name);
            case Change.Put put -> durableFiles.put(put.name, put.inode);
            case Change.Remove remove -> durableFiles.remove(remove.name);
            case Change.Rename rename -> {
                durableFiles.remove(rename.from);
                durableFiles.put(rename.to, rename.inode);
            }
        }
    }

    /**
     * Simulates a power loss for names and contents. {@code some} chooses which unsynced changes survive; null keeps
     * none.
     */
    void powerLoss(@Nullable SplittableRandom some) {
        for (Pending one : pending) {
            if (some != null && some.nextBoolean()) {
                makeDurable(one.change);
            }
        }
        pending.clear();
        files.clear();
        folders.clear();
        // The set is sorted, so a folder is visited after its parent and is lost with it.
        for (String folder : List.copyOf(durableFolders)) {
            if (!durableFolders.contains(folderOf(folder)) && folder.contains("/")) {
                durableFolders.remove(folder);
            }
        }
        folders.addAll(durableFolders);
        durableFiles.keySet().removeIf(name -> name.contains("/") && !durableFolders.contains(folderOf(name)));
        files.putAll(durableFiles);
        for (SimInode inode : files.values()) {
            if (some != null) {
                inode.powerLoss(some);
            } else {
                inode.loseUnsynced();
            }
        }
    }

    /** Silently removes a name from the cache and the media. */
    void removeSilently(String name) {
        files.remove(name);
        durableFiles.remove(name);
        pending.removeIf(one -> one.change instanceof Change.Put put && put.name.equals(name));
        // The other half of a rename remains, or the former name would outlast a sync of its folder.
        pending.replaceAll(one -> one.change instanceof Change.Rename rename && rename.to.equals(name)
                ? new Pending(folderOf(rename.from), new Change.Remove(rename.from))
                : one);
    }

    void clear() {
        files.clear();
        folders.clear();
        durableFiles.clear();
        durableFolders.clear();
        pending.clear();
    }

    // ---- Copies

    /** Becomes a fully synced copy of {@code others}. With {@code ofMedia}, their unsynced changes are omitted. */
    void copy(SimNames others, boolean ofMedia) {
        clear();
        folders.addAll(ofMedia ? others.durableFolders : others.folders);
        (ofMedia ? others.durableFiles : others.files).forEach((name, inode) -> files.put(name, inode.copy(ofMedia)));
        durableFolders.addAll(folders);
        durableFiles.putAll(files);
    }

    /** Becomes a copy of {@code others} with the same synced and unsynced state. */
    void copyExactlyFrom(SimNames others) {
        clear();
        Map<SimInode, SimInode> inodes = new LinkedHashMap<>();
        UnaryOperator<SimInode> same = inode -> inodes.computeIfAbsent(inode, SimInode::exactCopy);
        folders.addAll(others.folders);
        durableFolders.addAll(others.durableFolders);
        others.files.forEach((name, inode) -> files.put(name, same.apply(inode)));
        others.durableFiles.forEach((name, inode) -> durableFiles.put(name, same.apply(inode)));
        for (Pending one : others.pending) {
            Change change = switch (one.change) {
                case Change.Put put -> new Change.Put(put.name, same.apply(put.inode));
                case Change.Rename rename -> new Change.Rename(rename.from, rename.to, same.apply(rename.inode));
                case Change.Folder _, Change.Remove _ -> one.change;
            };
            pending.add(new Pending(one.folder, change));
        }
    }
}
