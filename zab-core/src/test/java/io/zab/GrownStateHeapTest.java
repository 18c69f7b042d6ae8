package io.zab;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.GrownState.Shape;
import io.zab.transport.InMemoryNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a node in a JVM of its own, whose heap is three times its state. */
@Tag("long")
@Timeout(300)
class GrownStateHeapTest {
    private static final long STATE_MIB = 64;
    private static final Duration DEADLINE = Duration.ofMinutes(4);

    @ParameterizedTest
    @EnumSource
    void stateWithAddedComponentsIsSavedComparedAndRestored(Shape shape, @TempDir Path folder) throws Exception {
        Path log = folder.resolve("output");
        List<String> flags = List.of("-Xmx" + 3 * STATE_MIB + "m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError");
        Process process = Jvms.builder(flags, GrownStateHeapTest.class, shape.name(), folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] args) throws Exception {
        Shape shape = Shape.valueOf(args[0]);
        GrownState state = new GrownState(shape);
        Path folder = Path.of(args[1]);
        int hash;
        var first = mount(state);
        try (ZabNode node = start(first, folder)) {
            node.awaitReady(DEADLINE);
            hash = first.propose(STATE_MIB).get();
            node.admin().takeSnapshot(DEADLINE).get();
            node.admin().backup(folder.resolve("backup"), DEADLINE).get();
            assertThat(node.admin().compareReplicas(DEADLINE).get().checked()).hasSize(1);
        }

        state.clear();
        state = new GrownState(shape);
        var restarted = mount(state);
        try (ZabNode node = start(restarted, folder)) {
            node.awaitReady(DEADLINE);
            assertThat(restarted.read(GrownState::contentHash).get()).isEqualTo(hash);
        }

        state.clear();
        state = new GrownState(shape);
        Backups.load(folder.resolve("backup"), mount(state));
        assertThat(state.contentHash()).isEqualTo(hash);
    }

    private static Mount<Long, Integer, GrownState> mount(GrownState state) {
        return Mount.of(1, "grown", 1, Codec.longs(), state);
    }

    private static ZabNode start(Mount<?, ?, ?> mount, Path folder) {
        return ZabNode.builder()
                .id(1)
                .peers("1=localhost:1")
                .transport(new InMemoryNetwork().transport(1))
                .proposeTimeout(DEADLINE)
                .dataDir(folder.resolve("data"))
                .mount(mount)
                .start();
    }
}
