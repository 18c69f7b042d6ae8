package example.notes;

import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.sqlite.Scripts;
import io.zab.sqlite.SqliteStateMachine;
import java.sql.Connection;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;

final class Notes extends SqliteStateMachine<Notes.Command, Long> {
    sealed interface Command {}

    @Tag(1)
    record Add(String text) implements Command {}

    @Tag(2)
    record Delete(long id) implements Command {}

    static final String SCHEMA = "CREATE TABLE notes (id INTEGER PRIMARY KEY AUTOINCREMENT, text TEXT UNIQUE)";

    Notes() {
        super(Scripts.of(SCHEMA));
    }

    static Mount<Command, Long, Notes> newMount() {
        return Mount.of(1, "notes", 1, Codec.records(Command.class), new Notes()); // id, name, version
    }

    @Override
    protected Long apply(Command command, Connection db, Transaction transaction) {
        try (Handle sql = Jdbi.open(db)) {
            return switch (command) {
                case Add add -> add(sql, add);
                case Delete(long id) -> delete(sql, id);
            };
        }
    }

    private static long add(Handle sql, Add add) {
        String insert = "INSERT INTO notes (text) VALUES (?) RETURNING id";
        return sql.select(insert, add.text()).mapTo(long.class).one();
    }

    private static long delete(Handle sql, long id) {
        if (sql.execute("DELETE FROM notes WHERE id = ?", id) == 0) {
            throw new CommandRejectedException("There is no note " + id);
        }
        return id;
    }
}
