package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.execute;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generated calls, also on closed objects, must not show whether a statement was used before. */
class KeptStatementTest {
    private static final String SCHEMA = "CREATE TABLE t (v UNIQUE)";
    private static final List<String> TEXTS = List.of(
            "SELECT coalesce(?, v), * FROM t ORDER BY rowid",
            "INSERT INTO t (v) VALUES (?)",
            "DELETE FROM t WHERE v IS ? RETURNING v",
            "UPDATE t SET v = json(? || iif(v = 3, '[', '')) WHERE rowid % 3 = 0");

    @Test
    void keptStatementsBehaveLikeNewOnes(@TempDir Path root) throws Exception {
        try (var warm = new DrivenDatabase(root, SCHEMA);
                var cold = new DrivenDatabase(root, SCHEMA)) {
            for (int i = 0; i < Integer.getInteger("zab.sqlite.commands", 300); i++) {
                long seed = i * 7919L;
                cold.machine.opened().writer().db.statements.setSuspended(true);
                assertThat(warm.run(db -> calls(db, new Random(seed))))
                        .as("command %d", i)
                        .isEqualTo(cold.run(db -> calls(db, new Random(seed))));
            }
            assertThat(warm.contents()).isEqualTo(cold.contents());
        }
    }

    private static List<Object> calls(Connection db, Random random) throws SQLException {
        List<Object> results = new ArrayList<>();
        List<PreparedStatement> statements = new ArrayList<>();
        List<ResultSet> cursors = new ArrayList<>();
        for (int i = 0; i < 25; i++) {
            if (i == 0 || random.nextInt(5) == 0) {
                statements.add(db.prepareStatement(TEXTS.get(random.nextInt(TEXTS.size()))));
            }
            PreparedStatement statement = statements.get(random.nextInt(statements.size()));
            try {
                switch (random.nextInt(cursors.isEmpty() ? 15 : 19)) {
                    case 0, 1 -> statement.setInt(1 + random.nextInt(9) / 8, random.nextInt(9));
                    case 2 -> statement.setMaxRows(random.nextInt(3));
                    case 3 -> statement.addBatch();
                    case 4 -> results.add(statement.executeBatch().length);
                    case 5 -> results.add(statement.execute());
                    case 6 -> results.add(statement.executeUpdate());
                    case 7 -> cursors.add(statement.executeQuery());
                    case 8 -> cursors.add(statement.getGeneratedKeys());
                    case 9 ->
                        results.add(List.of(statement.getUpdateCount(), statement.getMaxRows(), statement.isClosed()));
                    case 10 -> results.add(statement.getMetaData().getColumnCount());
                    case 11 -> results.add(statement.getMoreResults());
                    case 12, 13 -> statement.close();
                    case 14 ->
                        results.add(
                                random.nextInt(20) > 0
                                        ? statement.getResultSet() == null
                                        : execute(
                                                db,
                                                random.nextBoolean() ? "ALTER TABLE t ADD w" : "ALTER TABLE t DROP w"));
                    case 15 -> cursors.get(random.nextInt(cursors.size())).close();
                    default -> {
                        ResultSet rows = cursors.get(random.nextInt(cursors.size()));
                        results.add(rows.next() ? rows.getString(1) : "end");
                    }
                }
            } catch (SQLException e) {
                results.add(e.getMessage());
            }
        }
        return results;
    }
}
