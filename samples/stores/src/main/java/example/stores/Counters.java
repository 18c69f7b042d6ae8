package example.stores;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Codec;
import io.zab.DatabaseFiles;
import io.zab.Mount;
import io.zab.QueryView;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.TypedOnDiskStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.rocksdb.Checkpoint;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/** Named counters in RocksDB. A key is a name in UTF-8, and a value is a long. */
final class Counters implements TypedOnDiskStateMachine<Counters.Command, Long> {
    sealed interface Command {} // lets a later release add commands

    @Tag(1)
    record Add(String name, long amount) implements Command {}

    private interface Call {
        void run() throws RocksDBException;
    }

    static {
        RocksDB.loadLibrary();
    }

    private static final Options OPTIONS = new Options().setCreateIfMissing(true);
    private static final ReadOptions READ = new ReadOptions();
    private static final WriteOptions WRITE = new WriteOptions();

    /** The key of the checksum and the bookmark. It is not UTF-8, and sorts after all names. */
    private static final byte[] META = {-1};

    private Path folder;
    private RocksDB db;
    private WriteBatchWithIndex batch;
    private long checksum;

    static Mount<Command, Long, Counters> newMount() {
        return Mount.of(1, "counters", 1, Codec.records(Command.class), new Counters());
    }

    @Override
    public byte[] open(Path folder) throws IOException {
        this.folder = folder;
        call(() -> db = RocksDB.open(OPTIONS, folder.toString()));
        try {
            byte[] meta = db.get(META); // null if the database is new, or has just moved in
            checksum = toLong(meta);
            batch = new WriteBatchWithIndex(true);
            return meta == null ? null : Arrays.copyOfRange(meta, Long.BYTES, meta.length);
        } catch (RocksDBException e) {
            db.close(); // zab closes only what has opened
            throw new IOException(e);
        }
    }

    @Override
    public void commit(byte[] bookmark) throws IOException {
        ByteBuffer meta = ByteBuffer.allocate(Long.BYTES + bookmark.length);
        call(() -> batch.put(META, meta.putLong(checksum).put(bookmark).array()));
        call(() -> db.write(WRITE, batch)); // stores the commands' changes and the bookmark, or neither
        batch.clear();
    }

    @Override
    public void sync() throws IOException {
        call(db::syncWal);
    }

    @Override
    public void close() throws IOException {
        batch.close();
        call(db::closeE);
    }

    @Override
    public Long apply(Command command, Transaction transaction) {
        return switch (command) {
            case Add add -> add(add);
        };
    }

    private long add(Add add) {
        try {
            byte[] key = add.name().getBytes(UTF_8);
            long value = toLong(batch.getFromBatchAndDB(db, READ, key)) + add.amount();
            batch.put(key, ByteBuffer.allocate(Long.BYTES).putLong(value).array());
            checksum = 31 * (31 * checksum + Arrays.hashCode(key)) + value;
            return value;
        } catch (RocksDBException e) {
            throw new IllegalStateException(e); // stops this node
        }
    }

    @Override
    public Snapshot snapshot() {
        return DatabaseFiles.snapshot(folder, target -> {
            try (Checkpoint links = Checkpoint.create(db)) {
                links.createCheckpoint(target.toString()); // flushes the memtable, and makes hard links
            }
            return DatabaseFiles.Copy.DONE;
        });
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        DatabaseFiles.restore(this, folder, in);
    }

    @Override
    public StateDigest replicaDigest() {
        long copy = checksum;
        return StateDigest.of(1, out -> out.writeLong(copy));
    }

    @Override
    public Snapshot replicaContents() {
        RocksIterator rows = db.newIterator(); // sees no later commit
        return out -> {
            try (rows) {
                for (rows.seekToFirst(); isAtCounter(rows); rows.next()) {
                    out.write(rows.key());
                    out.write(rows.value());
                }
            }
        };
    }

    QueryView<Long> total() {
        RocksIterator rows = db.newIterator(); // on the apply thread
        return new QueryView<>() {
            @Override
            public Long run(BooleanSupplier cancelled) throws IOException { // on a query thread
                long sum = 0;
                for (rows.seekToFirst(); isAtCounter(rows) && !cancelled.getAsBoolean(); rows.next()) {
                    sum += toLong(rows.value());
                }
                return sum; // zab discards the partial sum of a cancelled query
            }

            @Override
            public void release() {
                rows.close();
            }
        };
    }

    private static boolean isAtCounter(RocksIterator rows) throws IOException {
        call(rows::status); // an error also ends the iteration
        return rows.isValid() && !Arrays.equals(rows.key(), META);
    }

    private static long toLong(byte[] value) {
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }

    private static void call(Call call) throws IOException {
        try {
            call.run();
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }
}
