package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.VoterChange;
import io.zab.embedded.internal.Advice;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.PropertyNames;
import io.zab.embedded.internal.TypedText;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedSettingsTest {
    @TempDir
    Path directory;

    @TempDir(factory = InBuildFolder.class)
    Path onThisDrive;

    private static Zab start(Object dataDir, String key, String value) {
        return Zab.launch(Map.of("zab.standalone", "true", "zab.data-dir", dataDir.toString(), key, value), _ -> {});
    }

    @Test
    void quotesAndCommentsAreNotPartOfAValue() {
        try (Zab zab = start("\"" + directory + "\"", "zab.cluster", "'orders' # the shop")) {
            assertThat(zab.node().status().cluster()).isEqualTo("orders");
            assertThat(directory.resolve("identity")).exists();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$VOLUME/a",
                "/a/$(POD)",
                "%DATA%/a",
                "{{ dir }}",
                "~",
                "~/a",
                "a # b",
                "a ; b",
                "\"a",
                "\"\"",
                "C:data",
                "a\temp"
            })
    void unclearPathIsRefusedByName(String typed) {
        assertThatThrownBy(() -> start(typed, "zab.priority", "0").close())
                .hasMessageStartingWith("zab.data-dir is \"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "zab.join-only=true",
                "  zab.join-only = true",
                "zab.join-only: true",
                "zab.peers[0]=1=a:7400",
                "zab.backup.dir=/mnt/backups",
                "zab.joinOnly=true",
                "ZAB_JOIN_ONLY=true"
            })
    void pathThatSwallowsTheNextLineIsRefused(String next) throws IOException {
        Properties file = new Properties();
        file.load(new StringReader(
                "zab.standalone=true\nzab.data-dir=" + directory.toString().replace('\\', '/') + "/data\\\r\n" + next));

        assertThatThrownBy(() -> Zab.start(file).close())
                .hasMessageContainingAll("zab.data-dir is", "ends in a backslash");
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "env=prod/zab",
                "zab.data",
                "v1.2=new",
                "disk#2/zab",
                "zab.d/node-1",
                "C# projects/data",
                "runs/replicaId=2",
                "topology.zone=a/zab",
                "NODE_ID=2",
                "zab.run=2/data"
            })
    void pathThatOnlyResemblesASettingIsAccepted(String name) {
        assertThat(TypedText.path("zab.data-dir", name)).isEqualTo(Path.of(name));
    }

    @Test
    void existingParentThatIsNamedLikeASettingIsAccepted() throws IOException {
        Path data = Files.createDirectory(directory.resolve("zab.id=1")).resolve("zab");

        assertThat(TypedText.path("zab.data-dir", data.toString())).isEqualTo(data);
    }

    /** On Windows, no relative path leads to a temporary folder on another drive. */
    static final class InBuildFolder implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            return Files.createTempDirectory(Path.of("target").toAbsolutePath(), "junit");
        }
    }

    @Test
    void mistypedDirectoryThatHoldsDataStaysInUse() throws Exception {
        Path literal = Path.of("").toAbsolutePath().relativize(onThisDrive).resolve("data # the volume");
        try (Zab zab = Zab.standalone(literal)) {
            zab.counter("c").addAndGet(7).get();
        }
        try (Zab zab = start(literal, "zab.priority", "0")) {
            assertThat(zab.counter("c").get().get()).isEqualTo(7);
        }
    }

    @Test
    void unusualNameOfAnExistingParentIsAccepted() throws IOException {
        Path data = Files.createDirectory(directory.resolve("disk #2")).resolve("zab");

        assertThat(TypedText.path("zab.data-dir", data.toString())).isEqualTo(data);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\uFEFF", "\u00EF\u00BB\u00BF", "\uFFFD\uFFFD\uFFFD", "\u043F\u00BB\u0457"})
    void keyBehindAByteOrderMarkIsRead(String mark) throws Exception {
        try (Zab zab = start(directory, mark + "zab.namespace", "billing")) {
            zab.counter("invoices").addAndGet(1).get();
        }
        try (Zab zab = start(directory, "zab.namespace", "billing")) {
            assertThat(zab.counter("invoices").addAndGet(1).get()).isEqualTo(2);
        }
        try (Zab zab = start(directory, mark + "zab.namespace", "billing")) {
            assertThat(zab.counter("invoices").addAndGet(1).get()).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\uFEFF", "\u00EF\u00BB\u00BF", "\uFFFD\uFFFD\uFFFD", "\u043F\u00BB\u0457"})
    void indentedKeyBehindAByteOrderMarkIsRefused(String mark) {
        // Properties ends the key at the indentation, and takes the rest of the line for the value.
        assertThatThrownBy(() -> start(directory, mark, "zab.namespace=billing").close())
                .hasMessageContainingAll("zab.namespace", "byte order mark");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            id(3) is not in peers(...)    | zab.id=3 is not in zab.peers  | --id 3 is not in --peers
            raise memoryBudget(...)       | raise zab.memory-budget       | raise --memory-budget
            without joinOnly()            | without zab.join-only=true    | without --join-only
            timeouts(...): heartbeat is 1 | zab.timeouts.heartbeat is 1   | --heartbeat is 1
            set payloadBytesMax(5)        | set zab.payload-max=5B        | set --payload-max 5B
            the peers of /a/dataDir       | the peers of /a/dataDir       | the peers of /a/dataDir
            bind(..) failed               | bind(..) failed               | bind(..) failed
            """)
    void adviceNamesThePropertyOrTheFlag(String message, String withProperties, String withFlags) {
        assertThat(PropertyNames.replaceOptions(message)).isEqualTo(withProperties);
        assertThat(Advice.replaceOptions(message, Key::flagOrProperty)).isEqualTo(withFlags);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-----BEGIN PRIVATE KEY-----\nsecret", "LS0tLS1CRUdJTiBQ\nsecret"})
    void keyInThePlaceOfItsPathIsNotShown(String key) {
        assertThatThrownBy(() -> TypedText.path("zab.tls.key", key))
                .hasMessageContaining("PEM text")
                .hasMessageNotContaining("secret");
    }

    @Test
    @Tag("integration")
    void runningNodeNamesPropertiesInItsStatusAndExceptions() throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Map<String, String> settings = Map.of(
                "zab.id",
                "1",
                "zab.peers",
                "1=127.0.0.1:" + port,
                "zab.dynamic-membership",
                "false",
                "zab.join-only",
                "true",
                "zab.tls.enabled",
                "false",
                "zab.data-dir",
                directory.toString());
        try (Zab zab = Zab.launch(settings, _ -> {})) {
            assertThatThrownBy(() -> zab.node().awaitReady(Duration.ofSeconds(3)))
                    .hasMessageContaining("without zab.join-only=true");
            assertThat(zab.node().health().ready().reason()).contains("without zab.join-only=true");
            assertThatThrownBy(() -> zab.node()
                            .admin()
                            .change(VoterChange.create().add(2), Duration.ofSeconds(3))
                            .get())
                    .hasMessageContaining("without zab.dynamic-membership=false");
        }
    }

    @Test
    void directoryOfAnotherClusterAdvisesTheSettingForItsName() {
        Zab.standalone(directory).close();

        assertThatThrownBy(() -> start(directory, "zab.cluster", "example").close())
                .hasMessageContaining("set zab.cluster=default");
    }
}
