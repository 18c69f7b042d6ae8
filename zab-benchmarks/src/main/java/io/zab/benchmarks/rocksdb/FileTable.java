package io.zab.benchmarks.rocksdb;

import io.zab.DatabaseFiles;
import io.zab.QueryView;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedOnDiskStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Sends its files as the full copy. It is a mount, so that it can be queried. */
final class FileTable extends OnDiskTable implements TypedOnDiskStateMachine<byte[], byte[]> {
    private @Nullable Path folder;

    @Override
    public byte @Nullable [] open(Path in) throws IOException {
        folder = in;
        return super.open(in);
    }

    @Override
    public byte[] apply(byte[] command, Transaction transaction) {
        return execute(ByteBuffer.wrap(command));
    }

    @Override
    public Snapshot snapshot() {
        return DatabaseFiles.snapshot(Objects.requireNonNull(folder), target -> {
            try (Checkpoint links = Checkpoint.create(database())) {
                links.createCheckpoint(target.toString());
            }
            return _ -> exports.incrementAndGet();
        });
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        DatabaseFiles.restore(this, Objects.requireNonNull(folder), in);
    }

    @Override
    public Snapshot replicaContents() {
        return super.snapshot();
    }

    /** Checks all rows against the checksum, and repeats that for a time. The result is the number of scans. */
    QueryView<Integer> scan(Duration atLeast) {
        RocksDB source = database();
        var view = source.getSnapshot();
        long expected = checksum;
        return new QueryView<>() {
            @Override
            public Integer run(BooleanSupplier cancelled) throws RocksDBException {
                long until = System.nanoTime() + atLeast.toNanos();
                int scans = 0;
                try (ReadOptions reading = new ReadOptions().setSnapshot(view).setFillCache(false);
                        RocksIterator cursor = source.newIterator(reading)) {
                    do {
                        if (checksumOf(cursor) != expected) {
                            throw new IllegalStateException("The rows do not have the checksum " + expected);
                        }
                        scans++;
                    } while (System.nanoTime() - until < 0 && !cancelled.getAsBoolean());
                }
                return scans;
            }

            @Override
            public void release() {
                source.releaseSnapshot(view);
            }
        };
    }

    private static long checksumOf(RocksIterator cursor) throws RocksDBException {
        long sum = 0;
        for (cursor.seekToFirst(); cursor.isValid() && cursor.key().length == Long.BYTES; cursor.next()) {
            CRC32C crc = new CRC32C();
            crc.update(cursor.key());
            crc.update(cursor.value());
            sum += crc.getValue();
        }
        cursor.status();
        return sum;
    }
}
