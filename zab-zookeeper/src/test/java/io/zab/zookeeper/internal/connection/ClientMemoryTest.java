package io.zab.zookeeper.internal.connection;

import static io.zab.zookeeper.internal.connection.ClientFrames.create;
import static io.zab.zookeeper.internal.connection.ClientFrames.get;
import static io.zab.zookeeper.internal.connection.ClientFrames.hello;
import static io.zab.zookeeper.internal.connection.ClientFrames.ping;
import static io.zab.zookeeper.internal.connection.ClientFrames.request;
import static io.zab.zookeeper.internal.connection.ClientFrames.set;
import static io.zab.zookeeper.internal.connection.ClientFrames.watchPersistently;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.connection.ClientFrames.Answer;
import io.zab.zookeeper.internal.wire.OpCode;
import io.zab.zookeeper.internal.wire.Reply;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that clients share memory or wait for it, and which of them is closed when neither helps. */
class ClientMemoryTest {
    private static final int LIMIT = 4 << 20;
    private static final String LARGE = "x".repeat(200_000);

    private ScriptedNode node = new ScriptedNode(LIMIT);
    private ScriptedSocket writer = node.connectAndCreate();

    private List<ScriptedSocket> connect(int count) {
        return Stream.generate(node::connect).limit(count).toList();
    }

    private long charged() {
        return node.frontend.status().clientBytes();
    }

    private static void watch(ScriptedSocket client, String prefix, int count) {
        client.send(IntStream.range(0, count)
                .mapToObj(i -> watchPersistently(i, prefix + i))
                .toArray(byte[][]::new));
        client.received.clear();
    }

    private void elapseWithPings(int seconds, List<ScriptedSocket> clients) {
        for (int i = 0; i < seconds; i++) {
            node.elapse(1000);
            clients.forEach(client -> client.send(ping()));
            writer.send(ping());
        }
    }

    /** Each client asks for another value of the node, and does not read. */
    private void requestDistinctValues(List<ScriptedSocket> clients) {
        int version = 1000;
        for (ScriptedSocket client : clients) {
            writer.call(set(1, "/a", String.valueOf(version++).repeat(LARGE.length() / 4)));
            client.clientReads = false;
            client.send(get(1, "/a", false));
        }
    }

    private void sendEvents(List<ScriptedSocket> clients, String path, int count) {
        writer.call(create(1, path, 0));
        for (ScriptedSocket client : clients) {
            client.call(watchPersistently(1, path));
            client.clientReads = false;
        }
        IntStream.range(0, count).forEach(i -> writer.call(set(i, path, "")));
    }

    @Test
    void sharedPathIsChargedOnceAndFreedWithItsLastWatch() {
        long before = charged();
        List<ScriptedSocket> clients = connect(50);

        clients.forEach(client -> watch(client, "/" + "p".repeat(1000), 100));

        assertThat(clients).noneMatch(client -> client.closed);
        clients.forEach(ScriptedSocket::disconnect);
        assertThat(charged()).isEqualTo(before);
    }

    @Test
    void watchesMayUseWhatTheTreeLeavesFree() {
        node = new ScriptedNode(LIMIT, LIMIT);

        watch(node.connect(), "/" + "p".repeat(10_000), 600);

        assertThat(charged()).isGreaterThan(LIMIT);
    }

    @ParameterizedTest
    @ValueSource(ints = {OpCode.GET_DATA, OpCode.GET_CHILDREN, OpCode.MULTI_READ})
    void herdSharesOneCopyOfALargeReply(int opCode) {
        writer.call(set(1, "/a", LARGE));
        writer.call(create(1, "/a/" + LARGE, 0));
        Reply.Body read = out -> out.writeString("/a").writeBoolean(false);
        Reply.Body multi = out -> {
            Reply.writePart(out, OpCode.GET_DATA, read);
            Reply.writeEndOfParts(out);
        };
        Reply.Body body = opCode == OpCode.MULTI_READ ? multi : read;
        Answer expected = writer.call(request(1, opCode, body));
        List<ScriptedSocket> clients = connect(40);

        for (int i = 0; i < clients.size(); i++) {
            clients.get(i).clientReads = false;
            clients.get(i).send(request(i, opCode, body));
        }

        assertThat(charged()).isLessThan(LIMIT / 4);
        clients.forEach(
                client -> assertThat(client.readNext()).extracting(Answer::body).containsExactly(expected.body()));
    }

    @Test
    void slowWatchersShareTheirEvents() {
        List<ScriptedSocket> clients = connect(40);

        sendEvents(clients, "/" + "p".repeat(1000), 200);

        for (ScriptedSocket client : clients) {
            client.clientReads = true;
            client.readUnsent();
            assertThat(client.xids()).hasSize(200);
        }
    }

    @Test
    void readersOfDistinctValuesWaitInTurnWhileSmallReadsPass() {
        List<ScriptedSocket> clients = connect(40);
        long before = charged();

        requestDistinctValues(clients);

        assertThat(clients.get(39).unsent).isEmpty();
        assertThat(writer.call(get(1, "/", false)).error()).isZero();
        clients.forEach(client -> assertThat(client.readNext()).hasSize(1));
        assertThat(charged()).isEqualTo(before);
    }

    @Test
    void clientsThatNeverReadGiveWayToOneThatWaits() {
        List<ScriptedSocket> clients = connect(15);
        requestDistinctValues(clients);
        writer.send(get(7, "/a", false));

        elapseWithPings(9, clients);
        assertThat(clients).noneMatch(client -> client.closed);
        assertThat(writer.xids()).containsOnly(ClientFrames.PING);

        elapseWithPings(2, clients);
        assertThat(writer.xids()).contains(7);
    }

    @Test
    void waitingReaderThatSendsRequestsInsteadOfPingsStillHearsFromTheServer() {
        requestDistinctValues(connect(15));

        for (int xid = 1; xid <= 5; xid++) {
            writer.send(get(xid, "/a", false));
            node.elapse(1000);
        }

        assertThat(writer.xids()).containsOnly(ClientFrames.PING);
    }

    @Test
    void slowReaderThatSendsRequestsInsteadOfPingsKeepsItsSession() {
        writer.call(set(1, "/a", LARGE.repeat(5)));
        writer.clientReads = false;

        for (int xid = 1; xid <= 6; xid++) {
            writer.send(get(xid, "/a", false));
            node.elapse(2000);
            writer.readUnsent();
        }

        assertThat(writer.closed).isFalse();
    }

    @Test
    void watcherThatReadsTooSlowlyGivesWayToAReaderThatWaits() {
        writer.call(set(1, "/a", LARGE));
        List<ScriptedSocket> slow = connect(1);
        sendEvents(slow, "/" + LARGE, 15);
        writer.send(get(7, "/a", false));

        for (int i = 0; i < 7; i++) {
            elapseWithPings(5, slow);
            slow.get(0).readUnsent();
        }

        assertThat(slow.get(0).closed).isTrue();
        assertThat(writer.xids()).contains(7);
    }

    @Test
    void herdOfLargeWritesWaitsInItsSockets() {
        List<ScriptedSocket> clients = connect(30);
        node.capacity = 0;
        clients.forEach(client -> client.send(set(1, "/a", LARGE)));
        node.elapse(15_000);

        node.capacity = Long.MAX_VALUE;
        node.elapse(100);

        for (ScriptedSocket client : clients) {
            client.send();
            node.settle();
            assertThat(client.xids()).contains(1);
        }
    }

    @Test
    void clientThatStopsWithinARequestGivesWayToOneThatWaits() {
        ScriptedSocket stalled = node.accept().send(hello(40_000));
        node.settle();
        stalled.send(Arrays.copyOf(set(1, "/a", LARGE.repeat(5)), 20_000));
        assertThat(writer.send(set(7, "/a", LARGE)).serverReads).isFalse();

        elapseWithPings(12, List.of());

        assertThat(stalled.closed).isTrue();
        assertThat(writer.xids()).contains(7);
    }

    @Test
    void socketsWithoutASessionCloseFirstAndLockNoClientOut() {
        watch(writer, "/" + "p".repeat(10_000), 300);

        List<ScriptedSocket> strangers =
                Stream.generate(node::accept).limit(1000).toList();

        assertThat(strangers.get(0).closed).isTrue();
        assertThat(writer.closed).isFalse();
        assertThat(node.connect().closed).isFalse();
        assertThat(charged()).isLessThanOrEqualTo(LIMIT);
    }

    @Test
    void newClientIsRefusedWhenWatchesFillTheMemory() {
        watch(writer, "/" + "p".repeat(10_000), 370);

        assertThat(node.accept().send(hello(10_000)).closed).isTrue();
        assertThat(writer.closed).isFalse();
    }

    @Test
    void watchesOfAClosedConnectionKeepNoNewClientOut() {
        watch(writer, "/" + "p".repeat(10_000), 370);
        ScriptedSocket next = node.accept();

        writer.connection.onClosed(); // No flush has removed its watches yet.

        assertThat(next.send(hello(10_000)).closed).isFalse();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"shared paths", "distinct paths", "wide characters", "events", "replies"})
    void chargeIsCloseToTheMeasuredHeap(String load) {
        node = new ScriptedNode(256 << 20);
        writer = node.connectAndCreate();
        List<ScriptedSocket> clients = connect(100);
        long heapBefore = liveHeap();
        long chargedBefore = charged();

        switch (load) {
            case "shared paths" -> clients.forEach(client -> watch(client, "/services/orders-", 1500));
            case "distinct paths" -> clients.forEach(client -> watch(client, "/" + client + "/", 500));
            case "wide characters" -> clients.forEach(client -> watch(client, "/Ω" + client + "/", 500));
            case "events" -> sendEvents(clients, "/" + "p".repeat(300), 10_000);
            default -> requestDistinctValues(clients);
        }

        double measured = (double) (liveHeap() - heapBefore);
        assertThat((double) (charged() - chargedBefore) / measured).isBetween(0.85, 1.2);
    }

    /** The serial collector leaves some garbage in place in three of four collections. */
    private static long liveHeap() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }
}
