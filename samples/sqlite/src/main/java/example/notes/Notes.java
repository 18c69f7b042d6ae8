package example.notes;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Transaction;
import io.zab.sqlite.SqliteStateMachine;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

final class Notes extends SqliteStateMachine<Notes.Add, Long> {
    record Add(String text) {}

    static final String SCHEMA = """
            CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT UNIQUE, at DEFAULT CURRENT_TIMESTAMP);
            """;

    private Notes(List<String> scripts) {
        super(scripts); // one script for each version of the mount
    }

    static Mount<Add, Long, Notes> newMount(String... scripts) {
        return Mount.of(1, "notes", scripts.length, Codec.records(Add.class), new Notes(List.of(scripts)));
    }

    @Override
    protected Long apply(Add add, Connection db, Transaction transaction) throws SQLException {
        try (var insert = db.prepareStatement("INSERT INTO notes (text) VALUES (?) RETURNING id")) {
            insert.setString(1, add.text());
            return insert.executeQuery().getLong(1);
        }
    }

    @Override
    protected Long rejected(Add add, SQLException cause) {
        return -1L; // the command has changed nothing
    }

    static long count(Connection db) throws SQLException {
        return db.createStatement().executeQuery("SELECT count(*) FROM notes").getLong(1);
    }
}
