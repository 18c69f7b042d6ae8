package io.zab.benchmarks.rocksdb;

import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.StateMachine;
import io.zab.Transaction;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;

/**
 * Numbered rows in RocksDB. A command is a row to append, or a number of rows to generate. Neither is idempotent, so the row count
 * shows a lost or repeated command.
 */
abstract class Table implements StateMachine {
    static final int ROW_BYTES = 1024;
    private static final byte[] NO_RESULT = new byte[0];

    static {
        RocksDB.loadLibrary();
    }

    /** No row is ever replaced, so a compaction would free nothing. */
    private final Options options = new Options()
            .setCreateIfMissing(true)
            .setCompressionType(CompressionType.NO_COMPRESSION)
            .setDisableAutoCompactions(true);

    final WriteOptions withoutWal = new WriteOptions().setDisableWAL(true);
    final AtomicLong exports = new AtomicLong();
    final AtomicLong exportedBytes = new AtomicLong();
    private final CRC32C crc = new CRC32C();
    private @Nullable RocksDB database;

    long rows;
    long checksum;

    /** Returns a command that appends this many incompressible rows. */
    static byte[] generate(int count) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(count).array();
    }

    abstract void put(byte[] key, byte[] row) throws RocksDBException;

    final void openDatabase(Path folder) throws RocksDBException {
        database = RocksDB.open(options, folder.toString());
    }

    final RocksDB database() {
        return Objects.requireNonNull(database, "the database is not open");
    }

    @Override
    public final byte[] apply(Transaction transaction) {
        return execute(transaction.payload());
    }

    final byte[] execute(ByteBuffer command) {
        byte[] row = new byte[ROW_BYTES];
        if (command.remaining() == ROW_BYTES) {
            command.get(row);
            append(row);
        } else {
            SplittableRandom random = new SplittableRandom(rows);
            for (int left = command.getInt(); left > 0; left--) {
                random.nextBytes(row);
                append(row);
            }
        }
        return NO_RESULT;
    }

    private void append(byte[] row) {
        byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(rows++).array();
        crc.reset();
        crc.update(key);
        crc.update(row);
        checksum += crc.getValue();
        try {
            put(key, row);
        } catch (RocksDBException e) {
            throw new IllegalStateException("RocksDB could not store row " + rows, e);
        }
    }

    @Override
    public final StateDigest replicaDigest() {
        long sum = checksum;
        return StateDigest.of(1, out -> out.writeLong(sum));
    }

    @Override
    public Snapshot snapshot() {
        long count = rows;
        RocksDB source = database();
        var view = source.getSnapshot();
        return out -> {
            exports.incrementAndGet();
            try (ReadOptions reading = new ReadOptions().setSnapshot(view).setFillCache(false);
                    RocksIterator cursor = source.newIterator(reading)) {
                out.writeLong(count);
                cursor.seekToFirst();
                for (long i = 0; i < count; i++, cursor.next()) {
                    if (!cursor.isValid()) {
                        cursor.status();
                        throw new IOException("The database has only " + i + " of " + count + " rows");
                    }
                    out.write(cursor.value());
                    exportedBytes.addAndGet(ROW_BYTES);
                }
            } catch (RocksDBException e) {
                throw new IOException(e);
            } finally {
                source.releaseSnapshot(view);
            }
        };
    }

    /** Computes the checksum from the rows, so that a comparison afterwards checks the sender's files too. */
    @Override
    public void restore(DataInputStream in) throws IOException {
        rows = 0;
        checksum = 0;
        byte[] row = new byte[ROW_BYTES];
        for (long left = in.readLong(); left > 0; left--) {
            in.readFully(row);
            append(row);
            afterRestoredRow();
        }
    }

    void afterRestoredRow() throws IOException {}
}
