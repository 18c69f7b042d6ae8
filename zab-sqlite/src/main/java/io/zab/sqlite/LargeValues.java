package io.zab.sqlite;

import java.io.ByteArrayInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.sqlite.core.Codes;

/**
 * Reads the large values of one column in pieces, beside a scan of its table in the same order. The driver would copy a whole value to the
 * heap. A text is read twice, because its length comes first, and changes if the driver replaces bytes that it cannot decode.
 */
final class LargeValues implements AutoCloseable {
    /** The pieces are the columns of one row, so that SQLite loads the value once. They grow with the value, up to 16 MB. */
    private static final int PIECES_MAX = 64;

    private static final int IS_TEXT = 1;
    private static final int LENGTH = 2;
    private static final int FIRST_PIECE = 3;

    private final Charset encoding;
    private final PreparedStatement statement;
    private final ResultSet values;

    /** Takes the scan's {@code FROM} and its {@code ORDER BY}, which may be empty. */
    LargeValues(Database db, String column, String from, String order, int pieceBytes) throws SQLException {
        encoding = Charset.forName(String.valueOf(db.value("PRAGMA encoding")));
        String length = "octet_length(" + column + ")";
        String size = "max(" + pieceBytes + ", " + length + " / " + PIECES_MAX + " + 1)";
        String pieces = IntStream.range(0, PIECES_MAX)
                .mapToObj(index -> index + " * " + size)
                .map(offset -> "CASE WHEN " + offset + " < " + length + " THEN substr(CAST(" + column + " AS BLOB), "
                        + offset + " + 1, " + size + ") END")
                .collect(Collectors.joining(","));
        statement = db.connection.prepareStatement("SELECT typeof(" + column + ") = 'text', " + length + ", " + pieces
                + from + " WHERE " + isLarge(column, pieceBytes) + order);
        values = statement.executeQuery();
    }

    /** Both functions answer without loading the value. */
    private static String isLarge(String column, int pieceBytes) {
        return "typeof(" + column + ") IN ('text', 'blob') AND octet_length(" + column + ") > " + pieceBytes;
    }

    /** Returns what a scan selects in place of the column. A large value becomes a blob that is longer than any other. */
    static String placeholder(String column, int pieceBytes) {
        return "CASE WHEN " + isLarge(column, pieceBytes) + " THEN zeroblob(" + pieceBytes + " + 1) ELSE " + column
                + " END";
    }

    /** Writes the type, the length and the bytes of the next large value. */
    void writeNext(DataOutputStream out) throws SQLException, IOException {
        if (!values.next()) {
            throw new SQLException("The scan has found more large values than their table has");
        }
        if (values.getBoolean(IS_TEXT)) {
            DataOutputStream counter = new DataOutputStream(OutputStream.nullOutputStream());
            copyText(counter);
            out.writeByte(Codes.SQLITE_TEXT);
            out.writeInt(counter.size());
            copyText(out);
        } else {
            out.writeByte(Codes.SQLITE_BLOB);
            out.writeInt(values.getInt(LENGTH));
            new Value().transferTo(out);
        }
    }

    private void copyText(OutputStream out) throws IOException {
        OutputStreamWriter text = new OutputStreamWriter(out, StandardCharsets.UTF_8);
        new InputStreamReader(new Value(), encoding).transferTo(text);
        text.flush();
    }

    /** The bytes of the current value. */
    private final class Value extends InputStream {
        private InputStream piece = InputStream.nullInputStream();
        private int next;

        @Override
        public int read() throws IOException {
            return hasBytes() ? piece.read() : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return hasBytes() ? piece.read(target, offset, length) : -1;
        }

        private boolean hasBytes() throws IOException {
            try {
                while (piece.available() == 0 && next < PIECES_MAX) {
                    byte[] bytes = values.getBytes(FIRST_PIECE + next++);
                    piece = bytes == null ? piece : new ByteArrayInputStream(bytes);
                }
                return piece.available() > 0;
            } catch (SQLException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }

    @Override
    public void close() throws SQLException {
        statement.close();
    }
}
