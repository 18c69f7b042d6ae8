package example.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqlTest {
    /** Makes SQLite end the transaction, as an I/O error in a query does. */
    private static final String ROLLS_BACK = "INSERT OR ROLLBACK INTO items VALUES (NULL) RETURNING item";

    private Path file;
    private Sql db;

    @BeforeEach
    void open(@TempDir Path folder) {
        file = folder.resolve("test.db");
        db = new Sql(file);
        db.update("CREATE TABLE items (item NOT NULL)");
        db.commitSchema();
    }

    @AfterEach
    void close() {
        db.close();
    }

    private List<Integer> committedItems() {
        try (Sql other = new Sql(file)) {
            return other.list("SELECT item FROM items", row -> row.getInt(1));
        }
    }

    @Test
    void changeAfterAFailedReadIsStoredOnlyByTheCommit() {
        assertThrows(IllegalStateException.class, () -> db.list(ROLLS_BACK, row -> 1));

        db.update("INSERT INTO items VALUES (1)");

        assertEquals(List.of(), committedItems());
        db.commit();
        assertEquals(List.of(1), committedItems());
    }

    @Test
    void nothingIsStoredAfterAnErrorHasLostChanges() {
        db.update("INSERT INTO items VALUES (?)", 1);
        assertThrows(IllegalStateException.class, () -> db.list(ROLLS_BACK, row -> 1));

        assertThrows(IllegalStateException.class, () -> db.update("INSERT INTO items VALUES (?)", 2));
        assertThrows(IllegalStateException.class, db::commit);
        assertEquals(List.of(), committedItems());
    }

    @Test
    void failedStatementsWorkAgainAndKeepEarlierChanges() {
        String insert = "INSERT INTO items VALUES (json(?))";
        db.update(insert, "1");
        assertThrows(IllegalStateException.class, () -> db.update(insert, "["));
        assertThrows(IllegalStateException.class, () -> db.list("SELECT json(?)", row -> 1, "["));

        assertEquals(List.of(7), db.list("SELECT json(?)", row -> row.getInt(1), "7"));
        db.update(insert, "2");
        db.commit();
        assertEquals(List.of(1, 2), committedItems());
    }

    @Test
    void walShrinksAfterItsPeak() throws IOException {
        for (int bytes : List.of(20 << 20, 1)) {
            db.update("INSERT INTO items VALUES (zeroblob(?))", bytes);
            db.commit();
        }

        assertTrue(Files.size(file.resolveSibling("test.db-wal")) <= 16 << 20);
    }

    @Test
    void schemaChangeThatChangesRowsIsRefused() {
        db.update("INSERT INTO items VALUES (1)");

        assertThrows(IllegalStateException.class, db::commitSchema);
        assertEquals(List.of(), committedItems());
    }
}
