package example.notes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.zab.CommandRejectedException;
import io.zab.embedded.Zab;
import io.zab.sqlite.Sqlite;
import io.zab.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.jdbi.v3.core.Handle;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class NotesTest {
    @Test
    void secondReleaseAddsAColumnToTheExportedFile(@TempDir Path folder) throws Exception {
        var first = Notes.newMount();
        try (Zab _ = Zab.standalone(folder.resolve("data"), builder -> builder.mount(first))) {
            assertEquals(1, first.propose(new Notes.Add("milk")).get());
            var failure = assertThrows(ExecutionException.class, first.propose(new Notes.Delete(7))::get);
            assertInstanceOf(CommandRejectedException.class, failure.getCause());
        }

        Path file = folder.resolve("notes.db");
        var notes = SignedNotes.newMount();
        try (Zab zab = Zab.standalone(folder.resolve("data"), builder -> builder.mount(notes))) {
            zab.node().awaitMountsActive(Duration.ofMinutes(1));
            notes.propose(new SignedNotes.Add("tea", Optional.of("Ann"))).get();
            try (Handle sql = Jdbi.open(Sqlite.dataSource(notes))) {
                String query = "SELECT id FROM notes WHERE author REGEXP '^An+$'";
                assertEquals(2, sql.select(query).mapTo(int.class).one());
            }
            Sqlite.export(notes, file, Duration.ofMinutes(10)).get();
        }

        try (Handle plain = Jdbi.open("jdbc:sqlite:" + file)) {
            String query = "SELECT author FROM notes WHERE id = 2";
            assertEquals("Ann", plain.select(query).mapTo(String.class).one());
        }
    }

    @Test
    void scriptsRunAndReplicasAgree() throws Exception {
        try (var cluster = TestCluster.start(3, builder -> {
            var notes = Notes.newMount();
            builder.mount(notes);
            return notes;
        })) {
            cluster.get(1).propose(new Notes.Add("milk")).get();
            assertEquals(Map.of(), cluster.get(2).read(Notes::failedScripts).get());
            cluster.assertReplicasAgree(); // compares all rows
        }
    }
}
