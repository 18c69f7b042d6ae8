package io.zab.benchmarks.volume;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** The memory that this JVM shares with one process of the model. {@code control.h} has the same layout. */
final class ControlFile {
    /** What a volume has written. A sync without dirty pages does not count. */
    record Charges(long syncs, long requests, long bytes, long largestSyncBytes) {}

    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private static final int ROUND_TRIP_NANOS = 0;
    private static final int SYNC_NANOS = 8;
    private static final int BYTES_PER_SECOND = 16;
    private static final int IOPS = 24;
    private static final int SYNCS = 32;
    private static final int REQUESTS = 40;
    private static final int BYTES = 48;
    private static final int LARGEST_SYNC_BYTES = 56;
    private static final int LENGTH = 64;

    private final Path path;
    private final ByteBuffer memory;

    ControlFile(Path path) throws IOException {
        this.path = path;
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            memory = file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, LENGTH);
        }
        use(Hardware.UNLIMITED);
    }

    Path path() {
        return path;
    }

    void use(Hardware hardware) {
        LONGS.setVolatile(memory, ROUND_TRIP_NANOS, hardware.roundTrip().toNanos());
        LONGS.setVolatile(memory, SYNC_NANOS, hardware.sync().toNanos());
        LONGS.setVolatile(memory, BYTES_PER_SECOND, hardware.bytesPerSecond());
        LONGS.setVolatile(memory, IOPS, hardware.iops());
    }

    /** Returns the charges since the last call. */
    Charges takeCharges() {
        return new Charges(take(SYNCS), take(REQUESTS), take(BYTES), take(LARGEST_SYNC_BYTES));
    }

    private long take(int offset) {
        return (long) LONGS.getAndSet(memory, offset, 0L);
    }
}
