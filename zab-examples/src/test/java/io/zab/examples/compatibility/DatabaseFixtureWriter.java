package io.zab.examples.compatibility;

import static io.zab.examples.compatibility.DatabaseFixture.CODEC;
import static io.zab.examples.compatibility.DatabaseFixture.DEADLINE;

import io.zab.ZabNode;
import io.zab.protocol.control.Note;
import io.zab.testkit.Layouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Writes the files that {@link DatabaseFixture} names. {@code compatibility/update-baseline.sh} runs it on a released version. */
public final class DatabaseFixtureWriter {
    private DatabaseFixtureWriter() {}

    /** Takes the name of the fixture and the directory to write it to. */
    public static void main(String[] args) throws Exception {
        Path root = Files.createDirectories(Path.of(args[1]));
        writeLayouts(root);

        Path dataDir = root.resolve(DatabaseFixture.NODE);
        new DatabaseFixture().start(dataDir).close();
        try (Stream<Path> files = Files.walk(dataDir)) {
            for (Path file : files.toList()) {
                Files.copy(file, root.resolve(DatabaseFixture.OLDER_NODE).resolve(dataDir.relativize(file)));
            }
        }

        DatabaseFixture database = new DatabaseFixture();
        ZabNode node = database.start(dataDir);
        node.awaitReady(DEADLINE);
        database.add(1);
        node.admin().takeSnapshot(DEADLINE).join();
        database.add(20);
        node.admin().backup(root.resolve(DatabaseFixture.BACKUP), DEADLINE).join();
        database.losesCommits = true;
        database.add(300);
        Runtime.getRuntime().halt(0);
    }

    private static void writeLayouts(Path root) throws IOException {
        List<Note> notes = new ArrayList<>();
        DatabaseFixture.layoutGuard().announce(notes::add);
        Files.write(root.resolve(DatabaseFixture.LAYOUT_NOTE), notes.get(0).encode());
        try {
            Layouts.assertCompatible(CODEC, root.resolve(DatabaseFixture.LAYOUT_FILE));
        } catch (AssertionError _) {
            // The check fails after it has written a missing file.
        }
    }
}
