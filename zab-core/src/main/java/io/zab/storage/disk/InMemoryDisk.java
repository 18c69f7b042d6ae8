package io.zab.storage.disk;

import io.zab.DataDirectoryException;
import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import java.io.FileNotFoundException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An in-memory disk for tests. Its content survives {@link #close} but not the process. Thread-safe. */
public final class InMemoryDisk implements Disk {
    private final Map<String, MemoryFile> files = new TreeMap<>();
    private final Set<String> folders = new TreeSet<>();
    private @Nullable String owner;
    private volatile Runnable databaseDeletion = () -> {};

    /** Sets how to delete the temporary folder in which an on-disk state machine keeps its database. */
    public void onDeleteDatabase(Runnable deletion) {
        databaseDeletion = deletion;
    }

    /** Deletes that folder without waiting for the garbage collector. The disk must not be used again. */
    public void deleteDatabase() {
        databaseDeletion.run();
    }

    @Override
    public synchronized DiskFile open(String name, boolean create) throws FileNotFoundException {
        MemoryFile file = files.get(name);
        if (file == null) {
            if (!create) {
                throw new FileNotFoundException(name);
            }
            file = new MemoryFile();
            files.put(name, file);
        }
        return file;
    }

    @Override
    public synchronized boolean exists(String name) {
        return files.containsKey(name) || folders.contains(name);
    }

    @Override
    public synchronized List<String> list(String folder) {
        return namesIn(folder, files.keySet());
    }

    static List<String> namesIn(String folder, Set<String> paths) {
        String prefix = folder.isEmpty() ? "" : folder + "/";
        return paths.stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .filter(name -> name.indexOf('/') < 0)
                .toList();
    }

    @Override
    public synchronized void createFolder(String folder) {
        folders.add(folder);
    }

    @Override
    public synchronized void rename(String from, String to) throws FileNotFoundException {
        MemoryFile file = files.remove(from);
        if (file == null) {
            throw new FileNotFoundException(from);
        }
        files.put(to, file);
    }

    @Override
    public synchronized void delete(String name) {
        files.remove(name);
    }

    @Override
    public void syncDirectory(String folder) {}

    @Override
    public long usableBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public synchronized void lock(String newOwner) {
        if (owner != null) {
            throw new DataDirectoryException("This in-memory storage is in use by " + owner
                    + ". Close that node first, or give this node its own storage.");
        }
        owner = newOwner;
    }

    @Override
    public String describe() {
        return "memory";
    }

    @Override
    public synchronized void close() {
        owner = null;
    }

    /** A sparse file: blocks are allocated on first write, so a segment's preallocated zeros use no memory. */
    private static final class MemoryFile implements DiskFile {
        private static final int BLOCK = 16 * 1024;

        private final List<byte @Nullable []> blocks = new ArrayList<>();
        private long size;

        @Override
        public synchronized void write(long position, ByteBuffer bytes) {
            long at = position;
            while (bytes.hasRemaining()) {
                int offset = (int) (at % BLOCK);
                int count = Math.min(bytes.remaining(), BLOCK - offset);
                bytes.get(block((int) (at / BLOCK)), offset, count);
                at += count;
            }
            size = Math.max(size, at);
        }

        private byte[] block(int index) {
            while (blocks.size() <= index) {
                blocks.add(null);
            }
            byte[] block = blocks.get(index);
            if (block == null) {
                block = new byte[BLOCK];
                blocks.set(index, block);
            }
            return block;
        }

        @Override
        public synchronized int read(long position, ByteBuffer bytes) {
            int total = 0;
            while (bytes.hasRemaining() && position + total < size) {
                long at = position + total;
                int offset = (int) (at % BLOCK);
                int count = (int) Math.min(Math.min(bytes.remaining(), BLOCK - offset), size - at);
                int index = (int) (at / BLOCK);
                byte[] block = index < blocks.size() ? blocks.get(index) : null;
                bytes.put(block == null ? new byte[count] : block, block == null ? 0 : offset, count);
                total += count;
            }
            return total;
        }

        @Override
        public synchronized long size() {
            return size;
        }

        @Override
        public synchronized void setSize(long newSize) {
            if (newSize < size) {
                int kept = (int) Math.ceilDiv(newSize, BLOCK);
                while (blocks.size() > kept) {
                    blocks.removeLast();
                }
                int offset = (int) (newSize % BLOCK);
                byte[] lastBlock = offset > 0 && blocks.size() == kept ? blocks.get(kept - 1) : null;
                if (lastBlock != null) {
                    java.util.Arrays.fill(lastBlock, offset, BLOCK, (byte) 0);
                }
            }
            size = newSize;
        }

        @Override
        public void sync() {}

        @Override
        public void close() {}
    }
}
