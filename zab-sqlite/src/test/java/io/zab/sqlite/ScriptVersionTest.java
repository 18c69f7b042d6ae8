package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Mount;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.embedded.Zab;
import io.zab.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's mount must have a version for each of its scripts. */
class ScriptVersionTest {
    private static final String TABLE = "CREATE TABLE bookings (seat INTEGER)";
    private static final String INDEX = "CREATE UNIQUE INDEX one_guest ON bookings (seat)";

    @TempDir
    Path root;

    @Test
    void builderRefusesAScriptBeyondTheVersion() {
        assertThatThrownBy(() -> ZabNode.builder().mount(mountOf(1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("\"sql\" has version 1", "Pass 2 to Mount.of");
    }

    @Test
    void zabAndTheTestClusterRefuseItToo() {
        assertThatThrownBy(() -> Zab.standalone(root, builder -> builder.mount(mountOf(1)))
                        .close())
                .hasStackTraceContaining("Pass 2 to Mount.of");
        assertThatThrownBy(() -> TestCluster.start(1, builder -> builder.mount(mountOf(1)))
                        .close())
                .hasStackTraceContaining("Pass 2 to Mount.of");
    }

    @Test
    void builderAcceptsAVersionThatHasNoScriptOfItsOwn() {
        var builder = ZabNode.builder();
        assertThat(builder.mount(mountOf(3))).isSameAs(builder);
    }

    @Test
    @Tag("integration")
    void fileWithTheOlderSchemaMovesInAtItsVersionAndThenGetsTheLaterScript() throws Exception {
        Path file = root.resolve("old.db");
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = db.createStatement()) {
            statement.execute(TABLE);
        }
        Path backup = root.resolve("backup");
        Zxid zxid = Backups.create(mountOf(1), Sqlite.file(file), backup);
        assertThat(Backups.verify(backup)).isEqualTo(zxid);

        try (var cluster = TestCluster.start(1, builder -> {
            var mount = mountOf(2);
            builder.mount(mount);
            return mount;
        })) {
            cluster.restore(backup);
            var mount = cluster.get(cluster.awaitLeader());
            cluster.await(() -> mount.activeVersion() == 2);

            assertThat(mount.propose(new SqlMachine.Run("INSERT INTO bookings VALUES (12), (12)"))
                            .get())
                    .startsWith(SqlMachine.REJECTED);
        }
    }

    private static Mount<SqlMachine.Run, String, SqlMachine> mountOf(int version) {
        return Mount.of(1, "sql", version, SqlMachine.CODEC, new SqlMachine(Scripts.of(TABLE, INDEX)));
    }
}
