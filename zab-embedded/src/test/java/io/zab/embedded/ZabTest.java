package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DataDirectoryException;
import io.zab.NodeClosedException;
import io.zab.StartException;
import io.zab.Storage;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.testkit.cluster.TestCluster;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ZabTest {
    @TempDir
    Path directory;

    @Test
    void offersEveryRecipeMethodOfCoordination() {
        assertThat(signatures(Zab.class))
                .containsAll(signatures(Coordination.class).stream()
                        .filter(signature -> !signature.endsWith(" mount()") && !signature.endsWith(" newScope()"))
                        .toList());
    }

    private static List<String> signatures(Class<?> type) {
        return Arrays.stream(type.getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .map(Method::toGenericString)
                .map(signature -> signature.replace(type.getName() + ".", ""))
                .toList();
    }

    @Test
    void standaloneNodeIsReadyAtOnceAndKeepsItsDataButNotItsHolds() throws Exception {
        Hold first;
        try (Zab zab = Zab.standalone(directory)) {
            assertThat(zab.node().status().ready()).isTrue();
            zab.counter("orders").addAndGet(5).get();
            first = zab.lock("billing").acquireBlocking();
        }
        assertThat(first.isValid()).isFalse();

        Properties properties = new Properties();
        properties.put("zab.standalone", true);
        properties.put("zab.dataDir", directory);
        try (Zab zab = Zab.start(properties)) {
            assertThat(zab.counter("orders").get().get()).isEqualTo(5);
            assertThat(zab.lock("billing").acquireBlocking().token()).isGreaterThan(first.token());
        }
    }

    @Test
    void secondStandaloneNodeOnOneDirectoryIsRefused() throws Exception {
        try (Zab first = Zab.standalone(directory)) {
            assertThatThrownBy(() -> Zab.standalone(directory)).isInstanceOf(DataDirectoryException.class);
            first.counter("orders").addAndGet(1).get();
        }
    }

    @Test
    void nodesInMemoryAreIndependentAndRejectCallsAfterClose() throws Exception {
        Zab closed = Zab.inMemory();
        try (closed;
                Zab other = Zab.inMemory()) {
            closed.counter("orders").addAndGet(1).get();
            assertThat(other.counter("orders").get().get()).isZero();
        }
        closed.close();
        assertThatThrownBy(() -> closed.counter("orders").addAndGet(1).get())
                .hasCauseInstanceOf(NodeClosedException.class);
    }

    @Test
    void directoriesOfAClusterWithSeveralVotersNeverStartStandalone() {
        try (TestCluster<Coordination> cluster = TestCluster.start(3, (id, builder) -> {
            Coordination recipes = Coordination.create();
            builder.cluster("default")
                    .storage(Storage.directory(directory.resolve("n" + id)))
                    .mount(recipes.mount());
            return recipes;
        })) {
            cluster.awaitConverged();
        }

        assertThatThrownBy(() -> Zab.standalone(directory.resolve("n1")))
                .hasMessageContainingAll("[1, 2, 3]", "zab.peers");
        assertThatThrownBy(() -> Zab.standalone(directory.resolve("n1"), ZabNodeBuilder::dynamicMembership))
                .hasMessageContainingAll("[1, 2, 3]", "zab.peers");
        assertThatThrownBy(() -> Zab.standalone(directory.resolve("n2"))).isInstanceOf(StartException.class);
    }

    @Test
    void corruptDirectoryFailsAtOnceOnEveryStart() throws Exception {
        Zab.standalone(directory).close();
        Path meta = directory.resolve("meta");
        byte[] bytes = Files.readAllBytes(meta);
        for (int at = 32; at < bytes.length; at++) {
            bytes[at] ^= 0x55;
        }
        Files.write(meta, bytes);

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> Zab.standalone(directory))
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessageContainingAll("quarantine/1", "zab salvage", "restore a backup");
        }
    }
}
