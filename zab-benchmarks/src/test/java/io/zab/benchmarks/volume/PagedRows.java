package io.zab.benchmarks.volume;

import io.zab.Transaction;
import io.zab.sqlite.Scripts;
import io.zab.sqlite.SqliteStateMachine;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** A table with one row in each page. A command is the id of a row, which it creates or changes. */
final class PagedRows extends SqliteStateMachine<Long, Integer> {
    static final int ROWS = 16_384;
    static final long BYTES = ROWS * 4096L;

    PagedRows() {
        super(Scripts.of("CREATE TABLE pages (id INTEGER PRIMARY KEY, version INTEGER, padding BLOB)"));
    }

    @Override
    protected Integer apply(Long id, Connection db, Transaction transaction) throws SQLException {
        try (PreparedStatement upsert = db.prepareStatement(
                "INSERT INTO pages VALUES (?, 2, zeroblob(3900)) ON CONFLICT (id) DO UPDATE SET version = version + 1")) {
            upsert.setLong(1, id);
            return upsert.executeUpdate();
        }
    }
}
