package example.clinic;

import io.zab.Tag;
import io.zab.Transaction;
import io.zab.sqlite.Scripts;
import io.zab.sqlite.SqliteStateMachine;
import java.sql.Connection;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** All writes. Each command is one transaction on every node. */
final class Clinic extends SqliteStateMachine<Clinic.Command, Long> {
    sealed interface Command {} // lets a later release add commands

    @Tag(1)
    record AddPet(String name, String born) implements Command {}

    Clinic() {
        super(Scripts.of("CREATE TABLE pet (id INTEGER PRIMARY KEY, name TEXT UNIQUE, born DATE)"));
    }

    @Override
    protected Long apply(Command command, Connection db, Transaction transaction) {
        return switch (command) {
            case AddPet pet -> add(pet, db);
        };
    }

    private long add(AddPet pet, Connection db) {
        return JdbcClient.create(new SingleConnectionDataSource(db, true))
                .sql("INSERT INTO pet (name, born) VALUES (?, ?) RETURNING id")
                .params(pet.name(), pet.born())
                .query(Long.class)
                .single();
    }
}
