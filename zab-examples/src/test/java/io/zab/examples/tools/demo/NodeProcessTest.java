package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeProcessTest {
    @Test
    void logIsEmptiedOnlyAboveItsLimitAndThenContinues(@TempDir Path directory) throws IOException {
        NodeProcess node = new NodeProcess(1, "", directory, 0);
        Path log = directory.resolve("node.log");
        try (Writer out = Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            out.append("12345").flush();
            node.limitLog(5);
            assertThat(log).hasContent("12345");

            node.limitLog(4);
            out.append("6").flush();
            assertThat(log).hasContent("6");
        }
    }
}
