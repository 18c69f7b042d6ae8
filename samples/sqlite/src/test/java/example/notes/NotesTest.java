package example.notes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.zab.embedded.Zab;
import io.zab.sqlite.Sqlite;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class NotesTest {
    @Test
    void secondReleaseAddsAColumnToTheExportedFile(@TempDir Path folder) throws Exception {
        var first = Notes.newMount(Notes.SCHEMA);
        try (Zab zab = Zab.standalone(folder.resolve("data"), builder -> builder.mount(first))) {
            assertEquals(1, first.propose(new Notes.Add("milk")).get());
            assertEquals(-1, first.propose(new Notes.Add("milk")).get());
        }

        Path file = folder.resolve("notes.db");
        var notes = Notes.newMount(Notes.SCHEMA, "ALTER TABLE notes ADD COLUMN author TEXT DEFAULT 'anonymous'");
        try (Zab zab = Zab.standalone(folder.resolve("data"), builder -> builder.mount(notes))) {
            zab.node().awaitMountsActive(Duration.ofMinutes(1));
            assertEquals(Map.of(), notes.read(Notes::failedScripts).get());
            Sqlite.export(notes, file, Duration.ofMinutes(10)).get();
        }

        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            assertEquals(
                    "anonymous",
                    plain.createStatement()
                            .executeQuery("SELECT author FROM notes")
                            .getString(1));
        }
    }
}
