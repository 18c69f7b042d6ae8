package io.zab.zookeeper.internal.runtime;

import static io.zab.zookeeper.internal.connection.ClientFrames.EPHEMERAL;
import static io.zab.zookeeper.internal.connection.ClientFrames.create;
import static io.zab.zookeeper.internal.connection.ClientFrames.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the four-letter words have the layout that health checks and exporters parse. */
@Tag("integration")
@Timeout(120)
class FourLetterWordsTest {
    private static SingleNode single;
    private static RawClient client;
    private static long session;

    @BeforeAll
    static void start() throws Exception {
        single = SingleNode.start(settings -> settings.fourLetterWords(List.of("*")));
        client = new RawClient(single.address());
        session = client.open().session();
        client.call(create(1, "/a", EPHEMERAL));
        client.call(get(2, "/a", true));
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        single.close();
    }

    private static String ask(String word) throws IOException {
        return RawClient.ask(single.address(), word);
    }

    @Test
    void healthChecksGetTheirExactAnswers() throws IOException {
        assertThat(ask("ruok")).isEqualTo("imok");
        assertThat(ask("isro")).isEqualTo("rw");
        assertThat(ask("wchs")).isEqualTo("1 connections watching 1 paths\nTotal watches:1\n");
    }

    @Test
    void srvrAndStatListTheirFieldsInZooKeepersOrder() throws IOException {
        String version = "Zookeeper version: 3\\.10\\.0-\\w+, built on .+\n";
        String summary =
                "Latency min/avg/max: \\d+/[\\d.]+/\\d+\nReceived: 3\nSent: 3\nConnections: 2\nOutstanding: 0\n"
                        + "Zxid: 0x" + Long.toHexString(single.server().status().zxid())
                        + "\nMode: standalone\nNode count: 5\n";
        String clients = "Clients:\n( /127\\.0\\.0\\.1:\\d+\\[1]\\(queued=0,recved=\\d+,sent=\\d+\\)\n){2}\n";

        assertThat(ask("srvr")).matches(version + summary);
        assertThat(ask("stat")).matches(version + clients + summary);
    }

    @Test
    void mntrHasOneKeyAndValuePerLine() throws IOException {
        assertThat(ask("mntr").lines())
                .allMatch(line -> line.matches("zk_(version\t.+|server_state\t\\w+|\\w+\t[\\d.]+)"))
                .contains(
                        "zk_server_state\tstandalone",
                        "zk_znode_count\t5",
                        "zk_watch_count\t1",
                        "zk_approximate_data_size\t" + (44 + "/a".length() + "initial".length()),
                        "zk_ephemerals_count\t1",
                        "zk_global_sessions\t1");
    }

    @Test
    void confEnviAndConsDescribeTheServerAndItsSessions() throws IOException {
        assertThat(ask("conf").lines())
                .contains("clientPort=" + single.address().getPort(), "maxSessionTimeout=40000", "serverId=1");
        assertThat(ask("envi")).startsWith("Environment:\nzookeeper.version=3.10.0-");
        assertThat(ask("cons")).contains(",sid=0x" + Long.toHexString(session) + ",", ",to=40000");
    }

    @Test
    void unsupportedWordSaysSoAndOtherTextGetsNothing() throws IOException {
        assertThat(ask("stmk")).isEqualTo("stmk is not supported by zab.\n");
        assertThat(ask("GET / HTTP/1.1")).isEmpty();
    }

    @Test
    void onlySrvrIsOnByDefault() throws Exception {
        try (SingleNode plain = SingleNode.start(_ -> {})) {
            assertThat(RawClient.ask(plain.address(), "srvr")).contains("Mode: standalone");
            assertThat(RawClient.ask(plain.address(), "cons"))
                    .isEqualTo("cons is not executed because it is not in the whitelist.\n");
        }
    }

    @Test
    void consHasEveryFieldThatStrictParsersExpect() throws IOException {
        assertThat(ask("cons"))
                .containsPattern(
                        ",lop=GETD,est=\\d+,to=40000,lcxid=0x2,lzxid=0x\\w+,lresp=\\d+,llat=\\d+,minlat=\\d+,avglat=\\d+,maxlat=\\d+\\)\n");
    }

    @Test
    void dumpAndWatchListsNameSessionsAndPaths() throws IOException {
        String id = "0x" + Long.toHexString(session);
        assertThat(ask("dump")).contains(id + "\t40000ms\n", "Sessions with Ephemerals (1):\n" + id + ":\n\t/a\n");
        assertThat(ask("wchc")).isEqualTo(id + "\n\t/a\n\n");
        assertThat(ask("wchp")).isEqualTo("/a\n\t" + id + "\n\n");
    }

    @Test
    void longListIsTruncatedAndItsPathsStayText() throws Exception {
        try (SingleNode small = SingleNode.start(
                        settings -> settings.fourLetterWords(List.of("*")).clientBytesMax(16 << 20));
                RawClient watcher = RawClient.connect(small.address())) {
            for (int xid = 1; xid <= 30; xid++) {
                String path = "/a\u2028" + xid + "x".repeat(100_000);
                watcher.call(create(xid, path, 0));
                watcher.call(get(xid, path, true));
            }

            String text = RawClient.ask(small.address(), "wchc");

            assertThat(text.length()).isBetween(1 << 19, 1 << 20);
            assertThat(text.replace("x", "")).contains("\t/a\\u2028").endsWith("Truncated: the list is too long\n");
            assertThat(watcher.call(get(31, "/", false)).error()).isZero();
        }
    }
}
