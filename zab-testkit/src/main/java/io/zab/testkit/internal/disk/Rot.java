package io.zab.testkit.internal.disk;

import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A silent corruption: a flipped bit, a zeroed or misplaced sector, a lost or misdirected write, a zeroed file tail, or
 * a missing file.
 *
 * @param kind a description
 * @param file the file name within the directory
 * @param offset the byte offset in the file
 * @param bytes the corrupt contents; empty if the file is missing
 * @param besides a second corrupt location, or null
 */
public record Rot(
        String kind,
        String file,
        int offset,
        byte[] bytes,
        @Nullable Rot besides) {
    private static final int SECTOR = 512;
    private static final String LOST_END = "zeros from there to the end";

    private static Rot at(String kind, String file, int offset, byte[] bytes) {
        return new Rot(kind, file, offset, bytes, null);
    }

    /** Chooses a random corruption. May return null, and always does if all files are empty. */
    static @Nullable Rot draw(SimDisk disk, RandomGenerator random) {
        List<String> files = relevantFiles(disk);
        if (files.isEmpty()) {
            return null;
        }
        if (random.nextInt(4) == 0) {
            Rot lost = lostWrite(disk, files, random);
            if (lost != null) {
                return lost;
            }
        }
        String file = files.get(random.nextInt(files.size()));
        SimInode inode = disk.inode(file);
        // A directory that held only its identity file would look new without it.
        if (random.nextInt(8) == 0 && !file.equals("identity")) {
            return at("the file is gone", file, 0, new byte[0]);
        }
        int offset = random.nextInt(inode.size());
        if (random.nextBoolean()) {
            byte turned = (byte) (inode.copy(offset, 1)[0] ^ 1 << random.nextInt(8));
            return at("a bit turned over", file, offset, new byte[] {turned});
        }
        int sector = offset / SECTOR * SECTOR;
        int length = Math.min(SECTOR, inode.size() - sector);
        if (random.nextInt(4) == 0) {
            return at(LOST_END, file, sector, new byte[inode.size() - sector]);
        }
        if (random.nextBoolean()) {
            return at("a sector of zeros", file, sector, new byte[length]);
        }
        SimInode from = disk.inode(files.get(random.nextInt(files.size())));
        int place = random.nextInt(from.size()) / SECTOR * SECTOR;
        // Never copy a sector onto itself: after a power loss that would look like a surviving write.
        byte[] other = from.copy(place, length);
        return from == inode && place == sector
                ? null
                : at("a sector that was meant for another place", file, sector, other);
    }

    /**
     * Chooses a corruption at the start of a file: all zeros, or the first sector of the preceding file. Returns null
     * if all files are empty.
     */
    public static @Nullable Rot drawAtABeginning(SimDisk disk, RandomGenerator random) {
        List<String> files = relevantFiles(disk);
        if (files.isEmpty()) {
            return null;
        }
        int which = random.nextInt(files.size());
        String file = files.get(which);
        if (which == 0 || random.nextBoolean()) {
            return at(LOST_END, file, 0, new byte[disk.size(file)]);
        }
        byte[] other = disk.inode(files.get(which - 1)).copy(0, Math.min(SECTOR, disk.size(file)));
        return at("a sector that was meant for another file", file, 0, other);
    }

    private static List<String> relevantFiles(SimDisk disk) {
        return disk.files().stream()
                .filter(name ->
                        !name.startsWith("quarantine/") && disk.inode(name).size() > 0)
                .toList();
    }

    /** Reverts a recent write. In half of the cases its data also lands in a sector that has not been written since. */
    private static @Nullable Rot lostWrite(SimDisk disk, List<String> files, RandomGenerator random) {
        List<SimDisk.Written> all = disk.written();
        if (all.isEmpty()) {
            return null;
        }
        int which = random.nextInt(all.size());
        SimDisk.Written lost = all.get(which);
        List<SimDisk.Written> later = all.subList(which + 1, all.size());
        String file = files.stream()
                .filter(name -> disk.inode(name) == lost.inode())
                .findFirst()
                .orElse(null);
        if (file == null
                || lost.inode().unsynced() > 0
                || isWritten(later, lost.inode(), lost.position(), lost.end())) {
            return null;
        }
        String elsewhere = files.get(random.nextInt(files.size()));
        SimInode there = disk.inode(elsewhere);
        int sector = random.nextInt(there.size()) / SECTOR * SECTOR;
        int length = Math.min(Math.min(SECTOR, lost.before().length), there.size() - sector);
        boolean overItself = there == lost.inode() && lost.position() < sector + length && sector < lost.end();
        if (random.nextBoolean() || overItself || isWritten(later, there, sector, sector + length)) {
            return at("a write that never arrived", file, lost.position(), lost.before());
        }
        byte[] meant = lost.inode().copy(lost.position(), length);
        return new Rot(
                "a write that went elsewhere",
                file,
                lost.position(),
                lost.before(),
                at("where it went", elsewhere, sector, meant));
    }

    private static boolean isWritten(List<SimDisk.Written> by, SimInode inode, int from, int to) {
        return by.stream().anyMatch(one -> one.inode() == inode && one.position() < to && from < one.end());
    }

    /** Whether more than one bit is corrupt in a file whose name has this prefix. */
    public boolean takesMoreThanABitOf(String start) {
        return file.startsWith(start) && bytes.length != 1 || besides != null && besides.takesMoreThanABitOf(start);
    }

    /** Whether the tail of a file in this folder is lost. */
    public boolean takesTheEndOf(String folder) {
        return kind.equals(LOST_END) && file.startsWith(folder);
    }

    /** Whether any file whose name has this prefix is corrupt. */
    public boolean touches(String start) {
        return file.startsWith(start) || besides != null && besides.touches(start);
    }

    boolean isFileLost() {
        return bytes.length == 0;
    }

    @Override
    public String toString() {
        String here = isFileLost() ? kind + ": " + file : kind + " in " + file + " at " + offset;
        return besides == null ? here : here + "; " + besides;
    }
}
