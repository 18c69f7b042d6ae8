package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.ZabNode;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.ManagedNode;
import io.zab.embedded.internal.NodeSettings;
import io.zab.embedded.internal.TransportSettings;
import io.zab.embedded.internal.Values;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WrappedPeersTest {
    @TempDir
    Path directory;

    /** Reads a file whose peer list has one entry and continues with {@code rest}. */
    private NodeSettings settings(String rest) throws IOException {
        Properties file = new Properties();
        file.load(new StringReader("zab.id=1\nzab.peers=1=a:7400" + rest));
        Map<String, String> source = new HashMap<>(Map.of("zab.data-dir", directory.toString()));
        file.forEach((name, value) -> source.put(name.toString(), value.toString()));
        return new NodeSettings(
                new Values(Launcher.ZAB).read(source),
                ZabNode.builder(),
                new TransportSettings(NettyTransport.builder(), new InMemoryNetwork().transport(), null));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",\n2=b:7400,3=c:7400",
                "\r\n\t2=b:7400\r\n\t3=c:7400",
                "\n  ,2=b:7400",
                "\n  , 2=b:7400",
                "\n  - 2=b:7400",
                ",\\ \n2=b:7400",
                ";\n2@b:7400",
                ",\n2=[fd00::2]:7400",
                ",\n2@[fd00::2]:7400",
                ",\n\"2=b:7400\"",
                ",\n2=b:${port}",
                ",\n\u00a02 = b:7400"
            })
    void newNodeRefusesAListThatHasLostALine(String rest) {
        assertThatThrownBy(() -> settings(rest)).hasMessageContainingAll("zab.peers lacks the ids [2", "backslash");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",\\\n  2=b:7400",
                "\n404=not found",
                "\n2=10:30",
                "\n2=http://b:8080",
                "\nshard.2=b:5432",
                "\n1=a:7400",
                "\n2=b:7400\nzab.join-only=true"
            })
    void settingsThatCannotCreateASmallerClusterAreAccepted(String rest) {
        assertThatCode(() -> settings(rest)).doesNotThrowAnyException();
    }

    @Test
    void existingClusterKeepsServingWithAWrappedList() throws Exception {
        Zab.standalone(directory).close();

        try (ManagedNode started =
                settings(",\n2=b:7400\nzab.startup-timeout=60s").start(_ -> {})) {
            assertThat(started.node().status().bootstrapped()).isTrue();
        }
    }

    @Test
    @Tag("integration")
    void directoryOfAnUnfinishedFirstStartCreatesNoCluster() throws Exception {
        settings(",2=b:7400").start(_ -> {}).close();

        try (ManagedNode started = settings(",\n2=b:7400").start(_ -> {})) {
            assertThatThrownBy(() -> started.node().awaitReady(Duration.ofSeconds(3)))
                    .hasMessageContaining("join-only");
        }
    }
}
