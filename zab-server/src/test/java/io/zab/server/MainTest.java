package io.zab.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.DeadlinePassedException;
import io.zab.OutcomeUnknownException;
import io.zab.OverloadedException;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.json.JsonReader;
import io.zab.server.kv.FakeNode;
import io.zab.server.kv.KvStore;
import io.zab.server.kv.StoreRoutes;
import io.zab.server.program.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output and exit status of the commands. */
@Tag("integration")
class MainTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final KvStore store = new KvStore();
    private final FakeNode node = new FakeNode(store);
    private HttpServer server;
    private String url;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        server.serve(StoreRoutes.of(node, store));
        url = "http://127.0.0.1:" + server.address().getPort();
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void missingCommandIsAUsageError() {
        assertThat(run()).isEqualTo(2);
        assertThat(err()).contains("Missing command").contains("--help");
        assertThat(out()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node", "keygen", "put", "get", "delete", "status", "members", "lock", "verify", "backup", "salvage",
                "restore"
            })
    void everyCommandPrintsHelp(String command) {
        assertThat(run(command, "--help")).isZero();
        assertThat(out()).contains("Usage: zab " + command).contains("--json");
        assertThat(err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"put key -, 1048576", "config put key -, 262144", "queue offer mail -, 262140"})
    void stopsReadingStdinAtTheValueLimit(String command, int limit) {
        ByteArrayInputStream input = new ByteArrayInputStream(new byte[4 << 20]);
        InputStream before = System.in;
        System.setIn(input);
        try {
            assertThat(run((command + " --server " + url).split(" "))).isEqualTo(2);
        } finally {
            System.setIn(before);
        }

        assertThat((4 << 20) - input.available()).isEqualTo(limit + 1);
        assertThat(err()).contains("at most " + limit + " bytes");
        assertThat(node.proposals()).isZero();
    }

    @Test
    void helpListsCommandsInGroupsAndExitCodes() {
        assertThat(run("--help")).isZero();
        assertThat(out())
                .containsSubsequence("Run a cluster:", "  node ", "  members ", "Back up and recover:", "  restore ")
                .containsSubsequence("Use the key-value store:", "  put ", "Use the recipes:", "  work ")
                .contains("3 no quorum in time")
                .doesNotContain("demo", "bench", "simulate");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "fly",
                "put a",
                "get",
                "get --server ftp://x a",
                "put --if-absent --if-match 3:1 a b",
                "get --timeout 0 a",
                "node --id 1",
                "node --peers 1=h:1 --data d --http 1",
                "members --add 0",
                "members --add 65536",
                "members --add 4=h:1",
                "members --add 4,,5",
                "members --remove=",
                "members --add 4 --remove 4",
                "members --settings-updated",
                "node --id one --peers 1=h:1 --data d --http 1",
                "node --id 1 --peers 1=h:1 --data d --http nine",
                "node --id 1 --peers 1=h:1 --data d --http 99999",
                "node --id 1 --peers 1=h:1 --data d --http 1 --lease 1999",
                "lock a",
                "lock a echo --json",
                "lock a --ttl 1 -- true",
                "lock a --wait -1 -- true",
                "queue",
                "queue offer a",
                "queue take a --wait -1",
                "config fly",
                "config put a b --if-revision -1",
                "config watch --count 0",
                "work put a",
                "verify",
                "--colour",
            })
    void usageErrorIsExplainedWithoutAStackTrace(String arguments) {
        assertThat(run(arguments.split(" "))).isEqualTo(2);
        assertThat(err()).isNotBlank().contains("--help").doesNotContain("\tat ");
        assertThat(out()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"help, Exit status", "help put, zab put", "help queue take, zab queue take", "--version, zab "})
    void helpAndVersionSucceed(String arguments, String expected) {
        assertThat(run(arguments.split(" "))).isZero();
        assertThat(out()).contains(expected);
        assertThat(err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "stauts, status",
        "gte a, get",
        "help lokc, lock",
        "queue ofer a b, offer",
        "version, --version",
        "status --sever=a, --server"
    })
    void mistypedWordGetsASuggestion(String arguments, String meant) {
        assertThat(run(arguments.split(" "))).isEqualTo(2);
        assertThat(err()).contains("Did you mean " + meant + "?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "put @ a b",
                "get @ a",
                "delete @ a",
                "status @",
                "lock @ a -- true",
                "queue offer @ a b",
                "config get @ a",
                "work join @ a"
            })
    void invalidServerPortIsAUsageError(String arguments) {
        assertThat(run(arguments.replace("@", "--server 127.0.0.1:99999").split(" ")))
                .isEqualTo(2);
        assertThat(err()).contains("127.0.0.1:99999", "from 1 to 65535").doesNotContain("bug");
    }

    @Test
    void serverMayBeAPortOrAListWithSpacesAndACarriageReturn() {
        assertThat(run("put", "--server", "" + server.address().getPort(), "a", "one"))
                .isZero();
        assertThat(run("get", "--server", url + ", " + url + "\r", "a")).isZero();
        assertThat(out()).contains("one");
    }

    /** For example, a backup redirected to a full disk. */
    @Test
    void failsWhenOutputCannotBeWritten() {
        assertThat(run("put", "--server", url, "a", "one")).isZero();
        OutputStream full = new OutputStream() {
            @Override
            public void write(int next) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        Terminal terminal = new Terminal(new PrintStream(full), new PrintStream(err));
        assertThat(Main.run(terminal, "get", "--server", url, "a")).isEqualTo(1);
        assertThat(err()).contains("Not all of the output could be written");
    }

    @Test
    void putPrintsTheZxidAndGetTheValue() {
        assertThat(run("put", "--server", url, "a", "one")).isZero();
        assertThat(out()).isEqualTo("3:17" + System.lineSeparator());

        assertThat(run("get", "--server", url, "a")).isZero();
        assertThat(out()).isEqualTo("one" + System.lineSeparator());
        assertThat(run("get", "--server", url, "--raw", "--local", "a")).isZero();
        assertThat(out()).isEqualTo("one");
    }

    @Test
    void jsonIsOneObjectOnTheLastLine() {
        assertThat(run("put", "--json", "--server", url, "a", "one")).isZero();
        assertThat(out().trim()).isEqualTo("{\"zxid\":\"3:17\"}");
        assertThat(run("get", "--json", "--server", url, "a")).isZero();
        assertThat(JsonReader.parseObject(out())).containsEntry("value", "one").containsEntry("zxid", "3:17");
        assertThat(run("delete", "--json", "--server", url, "a")).isZero();
        assertThat(JsonReader.parseObject(out())).containsEntry("existed", true);
        assertThat(run("status", "--json", "--server", url)).isZero();
        assertThat(JsonReader.parseObject(out())).containsEntry("role", "LEADING");
    }

    @Test
    void aMissingKeyExitsWithOne() {
        assertThat(run("get", "--server", url, "a")).isEqualTo(1);
        assertThat(out()).isEmpty();
        assertThat(err()).contains("no key a");
    }

    @Test
    void deleteReportsMissingKey() {
        assertThat(run("delete", "--server", url, "a")).isZero();
        assertThat(out()).contains("there was no such key");
    }

    @Test
    void aFailedCompareAndSetExitsWithOneAndNamesThePresentZxid() {
        run("put", "--server", url, "a", "one");

        assertThat(run("put", "--server", url, "--if-match", "3:1", "a", "two")).isEqualTo(1);
        assertThat(err()).contains("last changed at 3:17");
        assertThat(run("put", "--server", url, "--if-absent", "a", "two")).isEqualTo(1);
        assertThat(run("put", "--server", url, "--if-match", "3:17", "a", "two"))
                .isZero();
    }

    @Test
    void noQuorumInTimeExitsWithThree() {
        node.failWith(new DeadlinePassedException("no leader"));
        assertThat(run("put", "--timeout", "100", "--server", url, "a", "one")).isEqualTo(3);
        assertThat(err()).contains("no leader").contains("Not done");
        assertThat(run("get", "--timeout", "100", "--server", url, "a")).isEqualTo(3);
        node.failWith(new OutcomeUnknownException("sent to the leader"));
        assertThat(run("put", "--timeout", "100", "--server", url, "a", "one")).isEqualTo(3);
        assertThat(err()).contains("may have been applied");
    }

    @Test
    void argumentStartingWithAtIsNotExpandedAsAFile(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("home"), "what is in it");

        assertThat(run("put", "--server", url, "a", "@" + file)).isZero();

        assertThat(run("get", "--server", url, "a")).isZero();
        assertThat(out()).isEqualTo("@" + file + System.lineSeparator());
    }

    @Test
    void rejectsArgumentsThatTheLocaleCouldNotDecode() {
        assertThat(run("put", "--server", url, "schl\uFFFD\uFFFDssel", "one")).isEqualTo(2);
        assertThat(err()).contains("LC_ALL=C.UTF-8");
        assertThat(run("put", "--server", url, "a", "s\uFFFD\uFFFD")).isEqualTo(2);
    }

    @Test
    void retriesUntilAStartingNodeIsReady() throws Exception {
        node.failWith(new OverloadedException("not ready yet"));
        FutureTask<Integer> put = new FutureTask<>(() -> run("put", "--server", url, "--timeout", "20000", "a", "one"));
        new Thread(put).start();
        while (node.proposals() == 0) {
            Thread.onSpinWait();
        }

        node.failWith(null);

        assertThat(put.get(20, TimeUnit.SECONDS)).isZero();
    }

    @Test
    void theNextServerIsTriedWhenOneIsCutOff() throws IOException {
        KvStore other = new KvStore();
        try (HttpServer second = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            second.serve(StoreRoutes.of(new FakeNode(other), other));
            node.failWith(new DeadlinePassedException("no leader"));

            String both = url + ",http://127.0.0.1:" + second.address().getPort();
            assertThat(run("put", "--server", both, "a", "one")).isZero();
            assertThat(run("get", "--server", both, "a")).isZero();
        }
    }

    @Test
    void theNextServerIsTriedWhenOneIsDown() throws IOException {
        assertThat(run("put", "--server", unusedUrl() + "," + url, "a", "one")).isZero();
        assertThat(out()).contains("3:17");
    }

    @Test
    void theNextServerIsTriedWhenOneCertainlyDidNotTakeTheWrite() throws IOException {
        KvStore other = new KvStore();
        try (HttpServer second = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            second.serve(StoreRoutes.of(new FakeNode(other), other));
            node.failWith(new OverloadedException("too many"));

            String both = url + ",http://127.0.0.1:" + second.address().getPort();
            assertThat(run("put", "--server", both, "a", "one")).isZero();
            node.failWith(new OutcomeUnknownException("sent"));
            assertThat(run("put", "--server", both, "b", "one")).isEqualTo(3);
            assertThat(other.state().get("b")).isNull();
        }
    }

    @Test
    void listsAllServersWhenNoneIsReachable() throws IOException {
        String one = unusedUrl();
        String two = unusedUrl();

        assertThat(run("status", "--server", one + "," + two)).isEqualTo(1);
        assertThat(err()).contains(one, two, "cannot be reached").doesNotContain("\tat ");
    }

    @Test
    void statusIsReadable() {
        assertThat(run("status", "--server", url)).isZero();
        assertThat(out()).contains("node 1 of cluster fake: LEADING", "committed 3:16", "peer 2", "ELECTED");
        assertThat(out()).doesNotContain("disk");
    }

    @Test
    void statusReportsLowDiskSpace() {
        node.fillDiskUpTo(999);

        assertThat(run("status", "--server", url)).isZero();
        assertThat(out()).contains("writes     rejected: the disk has only 999 bytes free");
    }

    @Test
    void reportsPortInUseBeforeCreatingTheDataDirectory(@TempDir Path directory) {
        Path data = directory.resolve("data");
        String port = "" + server.address().getPort();

        assertThat(run("node", "--id", "1", "--peers", "1=127.0.0.1:1", "--data", "" + data, "--http", port))
                .isEqualTo(1);
        assertThat(err()).contains(port).contains("--http");
        assertThat(Files.exists(data)).isFalse();
    }

    @Test
    void verifyOfMissingDirectoryExitsWithFour(@TempDir Path directory) {
        assertThat(run("verify", "--data", "" + directory.resolve("nowhere"))).isEqualTo(4);
        assertThat(err()).contains("nowhere");
    }

    private static String unusedUrl() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "http://127.0.0.1:" + socket.getLocalPort();
        }
    }

    private int run(String... arguments) {
        out.reset();
        err.reset();
        return Main.run(
                new Terminal(
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8)),
                arguments);
    }

    private String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"config put flags -Xmx1g", "config put flags --verbose", "queue offer mail -x=1"})
    void valueThatBeginsWithADashGetsAHint(String arguments) {
        assertThat(run(arguments.split(" "))).isEqualTo(2);
        assertThat(err()).contains("put -- before it");
    }
}
