package io.zab.benchmarks.rocksdb;

import io.zab.OnDiskStateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatchWithIndex;

/** Keeps its database across a restart. One column family is flushed in the order of its writes, so it needs no WAL. */
class OnDiskTable extends Table implements OnDiskStateMachine {
    /** The key of the row count, the checksum and the bookmark. It sorts after all rows. */
    private static final byte[] TOTALS = {-1};

    private static final int TOTALS_BYTES = 2 * Long.BYTES;
    private static final int RESTORED_ROWS_PER_WRITE = 1024;

    private final WriteBatchWithIndex transaction = new WriteBatchWithIndex(true);

    @Override
    public byte @Nullable [] open(Path folder) throws IOException {
        try {
            openDatabase(folder);
            byte[] stored = database().get(TOTALS);
            ByteBuffer totals = ByteBuffer.wrap(stored == null ? new byte[TOTALS_BYTES] : stored);
            rows = totals.getLong();
            checksum = totals.getLong();
            return stored == null ? null : Arrays.copyOfRange(stored, TOTALS_BYTES, stored.length);
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    void put(byte[] key, byte[] row) throws RocksDBException {
        transaction.put(key, row);
    }

    @Override
    void afterRestoredRow() throws IOException {
        if (rows % RESTORED_ROWS_PER_WRITE == 0) {
            write();
        }
    }

    @Override
    public void commit(byte[] bookmark) throws IOException {
        ByteBuffer totals = ByteBuffer.allocate(TOTALS_BYTES + bookmark.length);
        try {
            put(TOTALS, totals.putLong(rows).putLong(checksum).put(bookmark).array());
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
        write();
    }

    private void write() throws IOException {
        try {
            database().write(withoutWal, transaction);
            transaction.clear();
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void sync() throws IOException {
        try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
            database().flush(waiting);
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        transaction.clear();
        try {
            database().closeE();
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }
}
