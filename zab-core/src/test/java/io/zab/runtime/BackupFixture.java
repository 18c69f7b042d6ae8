package io.zab.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test of backups its own nodes, and the name of a backup file in an empty directory. */
@Timeout(120)
abstract class BackupFixture {
    @TempDir
    Path root;

    BackupNodes nodes;
    Path file;

    @BeforeEach
    void createNodes() throws IOException {
        nodes = new BackupNodes(root);
        file = Files.createDirectory(root.resolve("backups")).resolve("backup");
    }

    @AfterEach
    void closeNodes() {
        nodes.close();
    }
}
