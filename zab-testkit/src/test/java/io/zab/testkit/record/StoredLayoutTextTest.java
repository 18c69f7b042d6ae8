package io.zab.testkit.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.Replicated;
import io.zab.Snapshot;
import io.zab.record.state.RecordState;
import io.zab.record.state.StateFormat;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots of 0.18.0 have each name as it is, also one that Java would not compile. */
class StoredLayoutTextTest {
    enum Stage {
        OPEN
    }

    record Board(Map<String, Stage> stages) {}

    @TempDir
    Path temp;

    @ParameterizedTest
    @ValueSource(strings = {"in progress", "a: b c", "due since 2", " indented", "two\nlines"})
    void snapshotOpensWithAnyConstant(String constant) {
        assertThat(load("String", constant).stages()).isEmpty();
    }

    @Test
    void constantWithASpaceHidesNoChange() {
        assertThatThrownBy(() -> load("long", "in progress")).hasMessageContaining("changed from long to String");
    }

    private Board load(String key, String constant) {
        String layout = """
                maps: record Board
                  stages: Map
                    key: %s
                    value: enum Stage
                      OPEN: constant
                      %s: constant
                """.formatted(key, constant);
        Snapshot state = out -> {
            out.writeInt(0xD7524301);
            Codec.strings().write(layout, out);
            StateFormat.write(RecordState.EMPTY, out);
        };
        Path file = temp.resolve("backup");
        Backups.create(Replicated.of(1, "board", Board.class).mount(), state, file);
        var copy = Replicated.of(1, "board", Board.class);
        Backups.load(file, copy.mount());
        return copy.readLocal().join();
    }
}
