package io.zab.benchmarks.sqlite;

import io.zab.Codec;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedOnDiskStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The same table without zab-sqlite, whose full copies are rows. It only starts in empty folders, and is not compared. */
final class RowCopies implements TypedOnDiskStateMachine<Transfers.Insert, Boolean> {
    private static final Codec<Row> CODEC = Codec.records(Row.class);
    private static final int ROWS_PER_COMMIT = 10_000;

    record Row(long number, String payer, String payee, long amount, String memo) {}

    private Path file = Path.of("");
    private @Nullable Connection db;

    private Connection db() {
        return Objects.requireNonNull(db);
    }

    long count() {
        return call(() -> Transfers.count(db()));
    }

    @Override
    public byte @Nullable [] open(Path folder) {
        file = folder.resolve("rows.db");
        db = call(() -> Transfers.openPlain(file));
        execute(Transfers.SCHEMA + "; CREATE TABLE zab AS SELECT NULL AS bookmark, 0 AS checksum; COMMIT; BEGIN");
        return null;
    }

    @Override
    public Boolean apply(Transfers.Insert insert, Transaction transaction) {
        return call(() -> insert.runOn(db()));
    }

    @Override
    public void commit(byte[] bookmark) {
        execute("UPDATE zab SET bookmark = x'" + HexFormat.of().formatHex(bookmark) + "'; COMMIT; BEGIN");
    }

    @Override
    public void sync() {}

    @Override
    public void close() throws IOException {
        try {
            db().close();
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    @Override
    public Snapshot snapshot() {
        Connection view = call(() -> Transfers.openPlain(file));
        ResultSet rows = call(() -> view.createStatement().executeQuery("SELECT * FROM transfers ORDER BY number"));
        return out -> {
            try (view) {
                while (rows.next()) {
                    out.writeBoolean(true);
                    CODEC.write(
                            new Row(
                                    rows.getLong(1),
                                    rows.getString(2),
                                    rows.getString(3),
                                    rows.getLong(4),
                                    rows.getString(5)),
                            out);
                }
                out.writeBoolean(false);
            } catch (SQLException e) {
                throw new IOException(e);
            }
        };
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        CRC32C checksum = new CRC32C();
        try (PreparedStatement insert = db().prepareStatement("INSERT INTO transfers VALUES (?, ?, ?, ?, ?)")) {
            for (long rows = 1; in.readBoolean(); rows++) {
                Row row = CODEC.read(in);
                insert.setLong(1, row.number());
                insert.setString(2, row.payer());
                insert.setString(3, row.payee());
                insert.setLong(4, row.amount());
                insert.setString(5, row.memo());
                insert.executeUpdate();
                checksum.update(CODEC.encode(row));
                if (rows % ROWS_PER_COMMIT == 0) {
                    db().commit();
                }
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
        execute("UPDATE zab SET checksum = " + checksum.getValue());
    }

    @Override
    public StateDigest replicaDigest() {
        return StateDigest.none();
    }

    private void execute(String sql) {
        call(() -> {
            try (Statement statement = db().createStatement()) {
                return statement.executeUpdate(sql);
            }
        });
    }

    private static <T> T call(Callable<T> sql) {
        try {
            return sql.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
