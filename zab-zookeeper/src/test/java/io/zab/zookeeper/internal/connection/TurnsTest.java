package io.zab.zookeeper.internal.connection;

import static io.zab.zookeeper.internal.connection.ClientFrames.PING;
import static io.zab.zookeeper.internal.connection.ClientFrames.create;
import static io.zab.zookeeper.internal.connection.ClientFrames.get;
import static io.zab.zookeeper.internal.connection.ClientFrames.hello;
import static io.zab.zookeeper.internal.connection.ClientFrames.ping;
import static io.zab.zookeeper.internal.connection.ClientFrames.request;
import static io.zab.zookeeper.internal.connection.ClientFrames.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.wire.OpCode;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that one turn of the server does a bounded amount of work, and that the rest is done later. */
class TurnsTest {
    private final ScriptedNode node = new ScriptedNode(1L << 30);
    private final ScriptedSocket idle = node.connectAndCreate();
    private final List<ScriptedSocket> workers =
            Stream.generate(node::connect).limit(40).toList();

    private static byte[] list(int xid) {
        return request(xid, OpCode.GET_CHILDREN, out -> out.writeString("/a").writeBoolean(false));
    }

    private void sendSlowRequests(byte[]... frames) {
        node.manualTurns = true;
        node.nanosPerReading = 1_000_000;
        workers.forEach(worker -> worker.send(frames));
    }

    private void finishTurns() {
        node.manualTurns = false;
        node.flush();
        node.settle();
    }

    @Test
    void pingsAndHandshakesOvertakeRequestsThatWaitForATurn() {
        sendSlowRequests(list(1), list(2));

        assertThat(workers.get(39).send(ping()).xids()).containsExactly(PING);
        assertThat(idle.send(ping()).xids()).containsExactly(PING);
        ScriptedSocket late = node.accept().send(hello(10_000));
        node.settle();
        assertThat(late.welcome().session()).isPositive();

        finishTurns();
        assertThat(workers).allSatisfy(worker -> assertThat(worker.xids()).containsExactly(1, 2));
    }

    @Test
    void clientWithCheapRequestsOvertakesThoseWithExpensiveOnes() {
        sendSlowRequests(list(1));
        finishTurns();
        sendSlowRequests(list(2));
        idle.send(get(2, "/a", false));

        node.frontend.resume();
        node.flush();

        assertThat(idle.xids()).containsExactly(2);
        assertThat(workers.get(39).xids()).containsExactly(1);
    }

    @Test
    void clientThatWaitsForATurnKeepsItsSessionAndHearsFromTheServer() {
        sendSlowRequests(list(1));
        node.nanosPerReading = 0;

        node.elapse(15_000);
        finishTurns();

        assertThat(workers.get(39).xids()).startsWith(PING).endsWith(1);
    }

    @Test
    void readsBehindAWriteWaitForATurnToo() {
        workers.forEach(worker -> worker.send(set(1, "/a", "x"), list(2)));
        sendSlowRequests();
        node.applyAll();
        assertThat(workers.get(39).xids()).containsExactly(1);

        finishTurns();
        assertThat(workers.get(39).xids()).containsExactly(2);
    }

    @Test
    void largeRepliesAreSentOverSeveralTurnsAndBeforeTheConnectionCloses() {
        idle.call(set(2, "/a", "x".repeat(200_000)));
        node.manualTurns = true;
        workers.forEach(worker -> worker.send(get(1, "/a", false), request(2, 999, _ -> {})));
        assertThat(workers.get(39).xids()).isEmpty();

        finishTurns();
        assertThat(workers).allMatch(worker -> worker.closed && worker.xids().equals(List.of(1, 2)));
    }

    @Test
    void readsThatAWriteWillForceOutCountTowardsTheWriteWindow() {
        idle.call(set(2, "/a", "x".repeat(1_000_000)));
        workers.forEach(worker -> worker.send(set(1, "/", ""), get(2, "/a", false), set(3, "/", "")));
        assertThat(node.log).hasSizeLessThan(workers.size());

        node.settle();
        assertThat(workers).allSatisfy(worker -> assertThat(worker.xids()).containsExactly(1, 2, 3));
    }

    @Test
    void watchesOfClosedConnectionsAreRemovedOverSeveralTurns() {
        byte[][] watches = IntStream.range(0, 600)
                .mapToObj(i -> request(
                        i, OpCode.EXISTS, out -> out.writeString("/" + i).writeBoolean(true)))
                .toArray(byte[][]::new);
        workers.forEach(worker -> worker.send(watches));
        node.manualTurns = true;

        workers.forEach(ScriptedSocket::endInput);
        node.flush();
        assertThat(node.frontend.status().watches()).isBetween(1, 40 * 600 - 1);

        idle.send(create(2, "/599", 0));
        node.applyAll();
        finishTurns();
        assertThat(idle.xids()).containsExactly(2);
        assertThat(node.frontend.status().watches()).isZero();
    }

    @Test
    void repeatedLargeListingShowsEachChange() {
        IntStream.range(0, 300).forEach(i -> idle.call(create(i, "/a/" + i, 0)));
        assertThat(idle.call(list(1))).isEqualTo(idle.call(list(1)));

        idle.call(create(2, "/a/new", 0));

        assertThat(idle.call(list(3)).body().getInt(0)).isEqualTo(301);
    }
}
