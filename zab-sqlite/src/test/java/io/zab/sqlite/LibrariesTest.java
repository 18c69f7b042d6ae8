package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.GeneratedKeyHolder;

class LibrariesTest {
    private static final String INSERT = "INSERT INTO notes (text) VALUES ('milk')";
    private static final String SELECT = "SELECT text FROM notes";

    @TempDir
    Path root;

    @Test
    void jdbiRunsCommandsAndQueries() throws IOException {
        check(
                db -> Jdbi.create(db)
                        .inTransaction(handle -> handle.createUpdate(INSERT)
                                .executeAndReturnGeneratedKeys()
                                .mapTo(Long.class)
                                .one()),
                db -> Jdbi.create(db)
                        .withHandle(handle ->
                                handle.select(SELECT).mapTo(String.class).list()));
    }

    @Test
    void jdbcClientRunsCommandsAndQueries() throws IOException {
        check(
                db -> {
                    var keys = new GeneratedKeyHolder();
                    client(db).sql(INSERT).update(keys);
                    return keys.getKey();
                },
                db -> client(db).sql(SELECT).query(String.class).list());
    }

    private static JdbcClient client(Connection db) {
        return JdbcClient.create(new SingleConnectionDataSource(db, true));
    }

    private void check(Sqlite.Query<?> insert, Sqlite.Query<List<String>> select) throws IOException {
        try (var db = new DrivenDatabase(root, "CREATE TABLE notes (text UNIQUE)")) {
            assertThat(db.run(insert)).isEqualTo("1");
            assertThat(db.run(insert)).startsWith(SqlMachine.REJECTED).contains("UNIQUE");
            db.crash();
            db.commit();
            assertThat(Sqlite.read(db.machine, select)).containsExactly("milk");
        }
    }
}
