package io.zab.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The line in {@code LOCK}: a description of the holder and, until it unlocks, {@code [pid=P started=T file=K]}. The
 * start time rules out a reused pid, and the file key rules out a copy of the directory.
 */
record LockOwner(String line) {
    private static final int MAX_BYTES = 4096;
    private static final Pattern HELD = Pattern.compile("(.*) \\[pid=(\\d{1,18}) started=(\\d{1,18}) file=(.*)]");

    /** Describes this process as the holder of the file with the given key. */
    static LockOwner thisProcess(String description, @Nullable Object fileKey) {
        ProcessHandle self = ProcessHandle.current();
        long started = startMillis(self.info());
        return new LockOwner(
                fileKey == null || started < 0
                        ? description
                        : description + " [pid=" + self.pid() + " started=" + started + " file=" + fileKey + "]");
    }

    private static long startMillis(ProcessHandle.Info info) {
        return info.startInstant().map(Instant::toEpochMilli).orElse(-1L);
    }

    /** Reads the line. It is empty if unreadable, as on Windows while version 0.1.0 locks the whole file. */
    static LockOwner read(FileChannel channel) throws ClosedChannelException {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
        try {
            channel.read(bytes, 0);
        } catch (ClosedChannelException e) {
            throw e; // the thread was interrupted
        } catch (IOException _) {
            return new LockOwner("");
        }
        return new LockOwner(new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8).strip());
    }

    /** Replaces the file's content, and returns the line as {@link #read} will find it. */
    String write(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.UTF_8));
        // Truncate afterwards, so that a full disk cannot take the file's block away.
        while (bytes.hasRemaining()) {
            channel.write(bytes, bytes.position());
        }
        channel.truncate(bytes.limit());
        return line.strip();
    }

    String description() {
        Matcher held = HELD.matcher(line);
        return line.isEmpty() ? "another process" : held.matches() ? held.group(1) : line;
    }

    /** Whether another process locked the file with this key, has not unlocked it, and is visibly still running. */
    boolean isAnotherRunningProcess(@Nullable Object fileKey) {
        Matcher held = HELD.matcher(line);
        if (!held.matches() || !held.group(4).equals(String.valueOf(fileKey))) {
            return false;
        }
        return ProcessHandle.of(Long.parseLong(held.group(2)))
                .filter(process -> !process.equals(ProcessHandle.current()))
                .map(ProcessHandle::info)
                .filter(info -> startMillis(info) == Long.parseLong(held.group(3)))
                // A killed process that its parent has not reaped is still listed, but without a command.
                .filter(info -> info.command().isPresent() || info.commandLine().isPresent())
                .isPresent();
    }
}
