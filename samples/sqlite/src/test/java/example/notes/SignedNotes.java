package example.notes;

import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.Since;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.sqlite.Scripts;
import io.zab.sqlite.SqlFunctions;
import io.zab.sqlite.SqliteStateMachine;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;

/** The second release of {@link Notes}. */
final class SignedNotes extends SqliteStateMachine<SignedNotes.Command, Long> {
    sealed interface Command {}

    @Tag(1)
    record Add(String text, @Since(2) Optional<String> author) implements Command {}

    @Tag(2)
    record Delete(long id) implements Command {}

    SignedNotes() {
        super(Scripts.of(Notes.SCHEMA, "ALTER TABLE notes ADD COLUMN author TEXT"));
    }

    static Mount<Command, Long, SignedNotes> newMount() {
        return Mount.of(1, "notes", 2, Codec.records(Command.class), new SignedNotes()); // id, name, version
    }

    @Override
    protected void defineFunctions(SqlFunctions functions) throws SQLException {
        functions.function("regexp", 2, args -> {
            if (args.get(0) instanceof String pattern && args.get(1) instanceof String text) {
                return com.google.re2j.Pattern.compile(pattern).matcher(text).find();
            }
            return null;
        });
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
        if (add.author().isPresent()) {
            String insert = "INSERT INTO notes (text, author) VALUES (?, ?) RETURNING id";
            return sql.select(insert, add.text(), add.author())
                    .mapTo(long.class)
                    .one();
        }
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
