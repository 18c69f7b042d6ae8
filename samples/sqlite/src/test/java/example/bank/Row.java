package example.bank;

import io.zab.Codec;
import io.zab.Tag;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.zip.CRC32C;

/** A row of the database, as snapshots and the checksum see it. */
sealed interface Row {
    Codec<Row> CODEC = Codec.records(Row.class);

    @Tag(1)
    record Account(String name, long balance) implements Row {
        static Account of(ResultSet row) throws SQLException {
            return new Account(row.getString(1), row.getLong(2));
        }
    }

    @Tag(2)
    record Transfer(long number, String payer, String payee, long amount, String memo) implements Row {
        static Transfer of(ResultSet row) throws SQLException {
            return new Transfer(row.getLong(1), row.getString(2), row.getString(3), row.getLong(4), row.getString(5));
        }
    }

    /** Returns a hash that is the same on every JVM, which a record's hashCode need not be. */
    static long hash(Row row) {
        try {
            CRC32C crc = new CRC32C();
            crc.update(CODEC.encode(row));
            return crc.getValue();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
