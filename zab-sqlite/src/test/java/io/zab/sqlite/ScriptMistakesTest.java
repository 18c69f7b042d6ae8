package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.Mount;
import io.zab.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class ScriptMistakesTest {
    private static final String FIRST = "CREATE TABLE notes (\ntext);\nCREATE VIRTUAL TABLE f USING fts5(text)";
    private static final String UNIQUE = "CREATE UNIQUE INDEX once ON notes (text)";

    @TempDir
    Path root;

    private volatile Scripts release = Scripts.of(FIRST);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER TABEL notes ADD a",
                "CREATE TABLE t (a,)",
                "BEGIN " + UNIQUE,
                "SELECT 'open",
                "CREAT TABLE t (a)"
            })
    void constructorNamesTheStatementWithASyntaxError(String typo) {
        assertThatThrownBy(() -> new SqlMachine(Scripts.of(FIRST, "SELECT 1; " + typo)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("Script 2", typo);
    }

    @Test
    @Tag("integration")
    void scriptThatDoesNotCompileStaysInactiveUntilItIsCorrected() {
        try (var cluster = TestCluster.start(1, builder -> {
            var mount = Mount.of(1, "sql", release.version(), SqlMachine.CODEC, new SqlMachine(release));
            builder.checkpoints(false).mount(mount);
            return mount;
        })) {
            release = Scripts.of(FIRST, "ALTER TABLE note ADD a");
            cluster.restart(1);
            cluster.get(1)
                    .propose(new SqlMachine.Run("INSERT INTO notes VALUES (1)"))
                    .join();
            cluster.await(() -> cluster.node(1).status().ready());
            assertThatThrownBy(() -> cluster.node(1).awaitMountsActive(Duration.ofSeconds(1)))
                    .hasMessageContainingAll("no such table", "ALTER TABLE note");

            release = Scripts.of(FIRST, "ALTER TABLE notes ADD a");
            cluster.restart(1);
            cluster.awaitReady(1);
            assertThat(cluster.get(1)
                            .propose(new SqlMachine.Run("SELECT * FROM notes"))
                            .join())
                    .isEqualTo("1|null");

            release = Scripts.of(FIRST, "ALTER TABLE notes ADD edited");
            assertThatThrownBy(() -> cluster.restart(1))
                    .hasMessageContaining("Script 2 was edited")
                    .hasMessageNotContaining("empty directory");
        }
    }

    @Test
    void scriptMayNeedRowsOrCorrectOneThatFailsOnThem() throws IOException {
        String needsRows = "CREATE TABLE t (a NOT NULL); INSERT INTO t SELECT max(text) FROM notes; DELETE FROM f";
        try (var db = new DrivenDatabase(
                root, Scripts.of(FIRST, needsRows, UNIQUE, "DELETE FROM notes; " + UNIQUE), _ -> {})) {
            db.run("INSERT INTO notes VALUES (1), (1)");
            for (int version = 2; version <= 4; version++) {
                assertThat(db.machine.schemaProblem(4)).isNull();
                db.migrate(version);
            }
            assertThat(db.machine.failedScripts()).containsOnlyKeys(3);
            assertThat(db.machine.failedScripts().get(3)).contains(UNIQUE);
        }
    }

    @Test
    void scriptThatMissesAnEarlierRenameIsNoCorrectedCopy() throws IOException {
        try (var db =
                new DrivenDatabase(root, Scripts.of(FIRST, "ALTER TABLE notes RENAME text TO body", UNIQUE), _ -> {})) {
            assertThat(db.machine.schemaProblem(3)).contains("script 3", "no such column");
        }
    }

    @Test
    void otherLineEndsAreNoEditButAnotherConstructorIsRefused() throws IOException {
        List<String> forms = List.of(FIRST, "\uFEFF" + FIRST.replace("\n", "\r\n"));
        for (String stored : forms) {
            var listed = new DrivenDatabase(root, stored);
            var plain = new DrivenDatabase(root, Scripts.of(stored), _ -> {});
            listed.close();
            plain.close();
            for (String next : forms) {
                reopen(listed, new SqlMachine(next));
                reopen(plain, new SqlMachine(Scripts.of(next)));
                assertThatThrownBy(() -> reopen(listed, new SqlMachine(Scripts.of(next))))
                        .hasMessageContaining("super(Scripts.after(");
                assertThatThrownBy(() -> reopen(plain, new SqlMachine(next))).hasMessageContaining("super(Scripts.of(");
            }
        }
    }

    private static void reopen(DrivenDatabase closed, SqlMachine next) throws IOException {
        assertThat(next.open(closed.folder)).isNotNull();
        next.close();
    }

    @Test
    void eachLikelyMistakeIsLoggedOnce() throws IOException {
        Logger logger = (Logger) LoggerFactory.getLogger(SqliteStateMachine.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        Level usual = logger.getLevel();
        logger.setLevel(Level.WARN);
        try (var db = new DrivenDatabase(root, Scripts.of("CREATE TABLE books (shelf REFERENCES gone)"), _ -> {})) {
            for (int i = 0; i < 2; i++) {
                db.run("SELECT " + i + " FROM book");
                db.run(_ -> Integer.parseInt("six"));
                db.run("UPDTE books SET shelf = 1");
            }
            assertThat(log.list)
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .satisfiesExactly(
                            line -> assertThat(line).contains("\"books\" can take no INSERT", "gone"),
                            line -> assertThat(line).contains("no such table", "SELECT 0 FROM book"),
                            line -> assertThat(line).contains("apply threw in transaction 1:2"),
                            line -> assertThat(line).contains("UPDTE books"));
        } finally {
            logger.detachAppender(log);
            logger.setLevel(usual);
        }
    }
}
