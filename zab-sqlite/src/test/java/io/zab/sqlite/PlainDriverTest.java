package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.REJECTED;
import static io.zab.sqlite.SqlMachine.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Date;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TimeZone;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.jooq.DSLContext;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** With {@link Scripts}, the same code gives the same results in a command and on the plain driver. */
class PlainDriverTest {
    private static final String SCHEMA = """
            CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance CHECK (balance >= 0));
            CREATE TABLE cards (account REFERENCES accounts DEFERRABLE INITIALLY DEFERRED);
            INSERT INTO accounts VALUES (1, 100), (2, 100)""";
    private static final String ROWS = "SELECT * FROM accounts; SELECT * FROM cards";
    private static final LocalDateTime MARCH = LocalDateTime.parse("2024-03-01T00:30");
    private static final List<Object> TIMES = List.of(
            MARCH,
            MARCH.toLocalDate(),
            MARCH.toLocalTime(),
            Instant.EPOCH,
            new Date(0),
            new Timestamp(1),
            "2024-03-01 00:00:00",
            2460370.5);

    @TempDir
    Path root;

    private interface Library {
        Object one(String sql, Object argument, Class<?> type);

        void update(String sql);

        void inTransaction(Consumer<Library> work);
    }

    private record OnJdbi(Handle handle) implements Library {
        @Override
        public Object one(String sql, Object argument, Class<?> type) {
            return handle.select(sql, argument).mapTo(type).one();
        }

        @Override
        public void update(String sql) {
            handle.execute(sql);
        }

        @Override
        public void inTransaction(Consumer<Library> work) {
            handle.useTransaction(_ -> work.accept(this));
        }
    }

    private record OnSpring(SingleConnectionDataSource source) implements Library {
        @Override
        public Object one(String sql, Object argument, Class<?> type) {
            return JdbcClient.create(source)
                    .sql(sql)
                    .param(argument)
                    .query(type)
                    .single();
        }

        @Override
        public void update(String sql) {
            JdbcClient.create(source).sql(sql).update();
        }

        @Override
        public void inTransaction(Consumer<Library> work) {
            var manager = new DataSourceTransactionManager(source);
            manager.setRollbackOnCommitFailure(true);
            var template = new TransactionTemplate(manager);
            template.setPropagationBehavior(TransactionTemplate.PROPAGATION_NESTED);
            template.executeWithoutResult(_ -> work.accept(this));
        }
    }

    private record OnJooq(DSLContext dsl) implements Library {
        @Override
        public Object one(String sql, Object argument, Class<?> type) {
            return dsl.resultQuery(sql, argument)
                    .coerce(DSL.field("v", type))
                    .fetchSingle()
                    .value1();
        }

        @Override
        public void update(String sql) {
            dsl.execute(sql);
        }

        @Override
        public void inTransaction(Consumer<Library> work) {
            dsl.transaction(inner -> work.accept(new OnJooq(inner.dsl())));
        }
    }

    @ParameterizedTest
    @Tag("integration")
    @ValueSource(strings = {"UTC", "Europe/Berlin", "America/New_York"})
    void librariesGetTheResultsOfThePlainDriver(String zone) throws Exception {
        TimeZone usual = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        try (var driven = open();
                Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:?foreign_keys=true")) {
            execute(plain, SCHEMA);
            StringBuilder all = new StringBuilder();
            for (int i = 0; i < 150; i++) {
                int seed = i;
                String expected = everydayCode(plain, seed);
                assertThat(driven.run(db -> everydayCode(db, seed)))
                        .as("seed %d", seed)
                        .isEqualTo(expected);
                all.append(expected);
            }
            driven.crash();
            assertThat(driven.query(ROWS)).isEqualTo(execute(plain, ROWS));
            assertThat(all)
                    .contains(
                            "paid", "2024-03-01", "NoDataFound", "EmptyResult", "UnableToExecute", "TransactionSystem");
        } finally {
            TimeZone.setDefault(usual);
        }
    }

    private static String everydayCode(Connection db, int seed) throws SQLException {
        Random random = new Random(seed * 7919L);
        Library library = switch (seed % 3) {
            case 0 -> new OnJdbi(Jdbi.create(db).open());
            case 1 -> new OnSpring(new SingleConnectionDataSource(db, true));
            default -> new OnJooq(DSL.using(db));
        };
        List<Object> results = new ArrayList<>();
        for (Object kind : TIMES) {
            results.add(outcome(() -> library.one("SELECT ?", TIMES.get(seed % TIMES.size()), kind.getClass())));
        }
        results.add(pay(library, random));
        return results + execute(db, ROWS) + db.getAutoCommit();
    }

    private static Object pay(Library library, Random random) {
        return outcome(() -> {
            library.inTransaction(inner -> {
                int amount = random.nextInt(150);
                inner.update(
                        "UPDATE accounts SET balance = balance + " + amount + " WHERE id = " + random.nextInt(1, 3));
                inner.one("SELECT balance FROM accounts WHERE id = ?", random.nextInt(7) / 3 + 1, Long.class);
                inner.update("INSERT INTO cards VALUES (" + (random.nextInt(7) / 3 + 1) + ")");
                if (random.nextInt(3) == 0) {
                    pay(inner, random);
                }
                inner.update(
                        "UPDATE accounts SET balance = balance - " + amount + " WHERE id = " + random.nextInt(1, 3));
            });
            return "paid " + library.one("SELECT last_insert_rowid() + ?", 0, Long.class);
        });
    }

    private static Object outcome(Supplier<Object> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            return e.getClass().getSimpleName();
        }
    }

    private DrivenDatabase open() throws Exception {
        return new DrivenDatabase(root, Scripts.of(SCHEMA), _ -> {});
    }

    @Test
    void exceptionOrForgottenCommitUndoesTheCommand() throws Exception {
        try (var driven = open()) {
            assertThat(driven.run(db -> Integer.parseInt(execute(db, "DELETE FROM accounts"))))
                    .startsWith(REJECTED)
                    .contains("NumberFormatException");
            assertThat(driven.run(db -> {
                        db.setAutoCommit(false);
                        return execute(db, "DELETE FROM accounts");
                    }))
                    .contains("call commit()");
            assertThat(driven.run(db -> {
                        db.setAutoCommit(false);
                        execute(db, "UPDATE accounts SET balance = 0");
                        assertThatThrownBy(() -> execute(db, "INSERT OR ROLLBACK INTO accounts VALUES (1, 1)"))
                                .isInstanceOf(SQLException.class);
                        db.commit();
                        return "paid";
                    }))
                    .contains("cannot commit");
            assertThat(driven.query(ROWS)).isEqualTo("1|100 2|100");
        }
    }

    @Test
    void orRollbackIgnoresForeignKeysAndTypesLikeSqlite() throws Exception {
        try (var driven = open()) {
            driven.run("CREATE TABLE loans (account INTEGER REFERENCES accounts) STRICT");
            for (String account : List.of("7", "'seven'")) {
                assertThat(driven.run(db -> {
                            db.setAutoCommit(false);
                            assertThatThrownBy(
                                            () -> execute(db, "INSERT OR ROLLBACK INTO loans VALUES (" + account + ")"))
                                    .hasMessageContaining("SQLITE_CONSTRAINT");
                            db.commit();
                            return "committed";
                        }))
                        .isEqualTo("committed");
            }
        }
    }

    @Test
    void failureThatOtherNodesMayNotHaveStopsTheNode() throws Exception {
        List<Connection> kept = new ArrayList<>();
        for (Sqlite.Query<?> command : List.<Sqlite.Query<?>>of(
                _ -> kept.get(0).createStatement(),
                _ -> {
                    throw new IllegalStateException(new InterruptedException());
                },
                _ -> {
                    throw new StackOverflowError();
                })) {
            try (var driven = open()) {
                driven.run(kept::add);
                assertThatThrownBy(() -> driven.run(command)).isInstanceOf(IllegalStateException.class);
            }
        }
    }

    private static Sqlite.Query<String> bind(Object value) {
        return db -> {
            var select = db.prepareStatement("SELECT quote(?)");
            select.setObject(1, value);
            return select.executeQuery().getString(1);
        };
    }

    @Test
    void newRulesBeginWithTheFirstNewScript() throws Exception {
        try (var driven = new DrivenDatabase(root, Scripts.after(List.of(SCHEMA), ""), _ -> {})) {
            assertThat(driven.run(bind(Optional.of("Ann")))).isEqualTo("'Optional[Ann]'");
            assertThat(driven.run(Connection::getAutoCommit)).isEqualTo("false");

            driven.migrate(2);
            driven.copy();

            assertThat(driven.run(bind(Optional.of("Ann")))).isEqualTo("'Ann'");
            assertThat(driven.run(bind(OptionalLong.empty()))).isEqualTo("NULL");
            assertThat(driven.run(bind(Optional.of(new int[1]))))
                    .startsWith(REJECTED)
                    .contains("int[]");
        }
    }
}
