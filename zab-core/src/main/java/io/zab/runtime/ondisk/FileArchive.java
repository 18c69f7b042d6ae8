package io.zab.runtime.ondisk;

import io.zab.storage.disk.FileDisk;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The format of {@link io.zab.DatabaseFiles}: 7 magic bytes, a format byte, entries sorted by name, and a zero. An entry is a kind
 * and a relative name. A file adds a 64-bit length and its bytes. The enclosing snapshot has the checksums.
 */
public final class FileArchive {
    private static final byte[] MAGIC = {(byte) 0x89, 'z', 'a', 'b', 'F', 'I', 'L'};
    private static final int FORMAT = 1;
    private static final int END = 0;
    private static final int FILE = 1;
    private static final int FOLDER = 2;
    private static final int BUFFER_BYTES = 256 << 10;

    /** On some file systems, an fsync of the log also waits for the unwritten data of other files. */
    private static final int SYNC_BYTES = 64 * BUFFER_BYTES;

    private record Entry(int kind, long bytes, FileTime modified) {}

    private FileArchive() {}

    public static void writeHead(DataOutputStream out) throws IOException {
        out.write(MAGIC);
        out.writeByte(FORMAT);
    }

    public static void readHead(DataInputStream in) throws IOException {
        if (!Arrays.equals(MAGIC, in.readNBytes(MAGIC.length))) {
            throw new IOException(
                    "the snapshot was not written by DatabaseFiles. Let restore also read the earlier format, while a node or a backup has it");
        }
        int format = in.readUnsignedByte();
        if (format != FORMAT) {
            throw new IOException(
                    "the snapshot has files in format " + format + ". Use the version of zab that wrote it");
        }
    }

    /**
     * Writes everything in a folder.
     *
     * @param adopted whether this is the folder of a database that moves in, and not a copier's target
     */
    public static void pack(Path folder, boolean adopted, DataOutputStream out) throws IOException {
        if (!Files.isDirectory(folder)) {
            throw new IOException(folder + " is not a folder. Put the database's files into a folder of their own");
        }
        SortedMap<String, Entry> entries = new TreeMap<>();
        list(folder, "", adopted, entries);
        if (adopted) {
            requireClosedDatabase(folder, entries);
        }
        byte[] buffer = new byte[BUFFER_BYTES];
        for (Map.Entry<String, Entry> entry : entries.entrySet()) {
            out.writeByte(entry.getValue().kind);
            out.writeUTF(entry.getKey());
            if (entry.getValue().kind == FILE) {
                packFile(resolve(folder, entry.getKey()), entry.getValue().bytes, out, buffer);
            }
        }

        // The files must also match each other, so all are checked after the last.
        SortedMap<String, Entry> after = new TreeMap<>();
        list(folder, "", adopted, after);
        for (String name : (after.size() > entries.size() ? after : entries).keySet()) {
            if (!Objects.equals(entries.get(name), after.get(name))) {
                throw changed(folder.resolve(name));
            }
        }
        out.writeByte(END);
    }

    private static void requireClosedDatabase(Path folder, Map<String, Entry> entries) throws IOException {
        for (Map.Entry<String, Entry> entry : entries.entrySet()) {
            Path path = resolve(folder, entry.getKey());
            if (entry.getValue().kind == FILE && isLocked(path)) {
                throw new IOException(
                        path + " is locked, so the database is still open. Stop the service that uses it");
            }
        }
        if (entries.values().stream().allMatch(entry -> entry.bytes == 0)) {
            throw new IOException(folder + " is empty. Pass the folder that holds the database");
        }
    }

    /** An idle service changes no file, but may hold writes in memory. A shared lock needs no write access. */
    private static boolean isLocked(Path path) {
        try (FileChannel file = FileChannel.open(path)) {
            return file.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (OverlappingFileLockException _) {
            return true;
        } catch (IOException | UnsupportedOperationException _) {
            return false; // Some file systems have no locks. An unreadable file fails when it is copied.
        }
    }

    private static void list(Path folder, String prefix, boolean mayBeVolume, Map<String, Entry> entries)
            throws IOException {
        for (Path path : FolderTree.children(folder)) {
            String name = String.valueOf(path.getFileName());
            if (mayBeVolume && name.equals("lost+found")) {
                continue; // It belongs to the file system, and only root can read it.
            }
            var attributes = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (!resolve(folder, name).equals(path)) {
                throw invalid(name);
            } else if (attributes.isDirectory()) {
                entries.put(prefix + name, new Entry(FOLDER, 0, FileTime.fromMillis(0)));
                list(path, prefix + name + "/", false, entries);
            } else if (attributes.isRegularFile()) {
                entries.put(prefix + name, new Entry(FILE, attributes.size(), attributes.lastModifiedTime()));
            } else {
                throw new IOException(
                        path + " is a symbolic link or a special file. Replace it with a copy or a hard link");
            }
        }
    }

    private static void packFile(Path file, long bytes, DataOutputStream out, byte[] buffer) throws IOException {
        out.writeLong(bytes);
        try (InputStream in = Files.newInputStream(file)) {
            for (long left = bytes; left > 0; left -= buffer.length) {
                int count = (int) Math.min(left, buffer.length);
                if (in.readNBytes(buffer, 0, count) < count) {
                    throw changed(file);
                }
                out.write(buffer, 0, count);
            }
        } catch (NoSuchFileException _) {
            throw changed(file);
        }
    }

    /** Fills an empty folder durably. The database's own {@code sync} covers only what the database has written. */
    public static void unpack(DataInputStream in, Path folder) throws IOException {
        List<Path> folders = new ArrayList<>(List.of(folder));
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int kind = in.readUnsignedByte(); kind != END; kind = in.readUnsignedByte()) {
            switch (kind) {
                case FILE -> unpackFile(resolve(folder, in.readUTF()), in, buffer);
                case FOLDER -> folders.add(Files.createDirectory(resolve(folder, in.readUTF())));
                default -> throw new IOException("the snapshot has an entry of the unknown kind " + kind);
            }
        }
        for (Path each : folders) {
            try (FileDisk disk = new FileDisk(each)) {
                disk.syncDirectory("");
            }
        }
    }

    private static void unpackFile(Path path, DataInputStream in, byte[] buffer) throws IOException {
        long bytes = in.readLong();
        if (bytes < 0) {
            throw new IOException("the snapshot gives " + path + " a length of " + bytes);
        }
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (long done = 0; done < bytes; done += buffer.length) {
                if (done > 0 && done % SYNC_BYTES == 0) {
                    file.force(false);
                }
                ByteBuffer chunk = ByteBuffer.wrap(buffer, 0, (int) Math.min(bytes - done, buffer.length));
                in.readFully(buffer, 0, chunk.limit());
                while (chunk.hasRemaining()) {
                    file.write(chunk);
                }
            }
            file.force(true);
        }
    }

    /** Returns the path of a name, which is inside the folder on any operating system. */
    private static Path resolve(Path folder, String name) throws IOException {
        Path path = folder;
        try {
            for (String part : name.split("/", -1)) {
                if (part.isEmpty()
                        || part.equals(".")
                        || part.equals("..")
                        || part.contains("\\")
                        || folder.getFileSystem().getPath(part).getRoot() != null) {
                    throw invalid(name);
                }
                path = path.resolve(part);
            }
        } catch (InvalidPathException _) {
            throw invalid(name);
        }
        return path;
    }

    private static IOException invalid(String name) {
        return new IOException(
                "the file name \"" + name
                        + "\" is invalid. A name must stay inside the database's folder, have no backslash, and fit the character set of every node");
    }

    private static IOException changed(Path file) {
        return new IOException(file
                + " changed while it was copied. Close the database first, or link only files that it never changes");
    }
}
