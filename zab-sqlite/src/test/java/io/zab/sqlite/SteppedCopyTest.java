package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class SteppedCopyTest {
    private static final long BYTES = 14 << 20;

    @TempDir
    Path root;

    private DrivenDatabase db;

    @BeforeEach
    void open() throws IOException {
        db = new DrivenDatabase(root, "CREATE TABLE t AS SELECT zeroblob(" + BYTES + ") AS v");
    }

    @AfterEach
    void close() throws IOException {
        db.close();
    }

    @Test
    void localCopyIsSyncedInSmallSteps() throws IOException {
        List<Long> sizes = new ArrayList<>(List.of(0L));
        db.machine.fsync = (file, channel) -> {
            sizes.add(channel.size());
            Fsync.REAL.force(file, channel);
        };

        db.copy();

        sizes.add(BYTES);
        for (int i = 1; i < sizes.size(); i++) {
            assertThat(sizes.get(i) - sizes.get(i - 1)).isLessThan(9 << 20);
        }
        assertThat(db.query("PRAGMA integrity_check; SELECT length(v) FROM t")).isEqualTo("ok " + BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void failedStepFailsOnlyItsCopy(int step) throws IOException {
        AtomicInteger steps = new AtomicInteger();
        db.machine.fsync = (_, _) -> {
            if (steps.incrementAndGet() == step) {
                throw new IOException("Input/output error");
            }
        };

        assertThatThrownBy(db::copy).hasMessageContainingAll("Cannot sync", "Input/output error");

        try (var folders = Files.list(root)) {
            assertThat(folders).containsExactly(db.folder);
        }
        db.copy();
        assertThat(db.query("SELECT length(v) FROM t")).isEqualTo(String.valueOf(BYTES));
    }
}
