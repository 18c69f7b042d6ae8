package io.zab.zookeeper.internal.connection;

import static io.zab.zookeeper.internal.connection.ClientFrames.AUTH;
import static io.zab.zookeeper.internal.connection.ClientFrames.EVENT;
import static io.zab.zookeeper.internal.connection.ClientFrames.PING;
import static io.zab.zookeeper.internal.connection.ClientFrames.auth;
import static io.zab.zookeeper.internal.connection.ClientFrames.create;
import static io.zab.zookeeper.internal.connection.ClientFrames.get;
import static io.zab.zookeeper.internal.connection.ClientFrames.ping;
import static io.zab.zookeeper.internal.connection.ClientFrames.set;
import static io.zab.zookeeper.internal.connection.ClientFrames.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.zab.zookeeper.internal.connection.ClientFrames.Answer;
import io.zab.zookeeper.internal.session.Host.Outcome;
import io.zab.zookeeper.internal.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the order of replies and events on one connection. */
class OrderRulesTest {
    private final ScriptedNode node = new ScriptedNode();
    private final ScriptedSocket client = node.connectAndCreate();

    @Test
    void readSeesEarlierWritesAndNoLaterOnes() {
        client.send(
                get(1, "/a", false), set(2, "/a", "x"), get(3, "/a", false), set(4, "/a", "y"), get(5, "/a", false));
        assertThat(node.log).hasSize(2);
        node.settle();

        List<Answer> answers = client.answers();
        assertThat(answers).extracting(Answer::xid).containsExactly(1, 2, 3, 4, 5);
        assertThat(Stream.of(0, 2, 4).map(i -> answers.get(i).text())).containsExactly("initial", "x", "y");
        assertThat(answers).extracting(Answer::zxid).isSorted();
    }

    @Test
    void readBehindASyncSeesWhatWasAppliedBeforeTheBarrier() {
        node.connect().send(set(1, "/a", "other"));
        client.send(sync(1), get(2, "/a", false));
        node.applyAll();
        assertThat(client.answers()).isEmpty();

        node.passBarriers();

        assertThat(client.answers()).extracting(Answer::text).containsExactly("/", "other");
    }

    @Test
    void laterWriteSatisfiesASyncWithoutBeingVisibleToTheReadBetweenThem() {
        client.send(sync(1), get(2, "/a", false), set(3, "/a", "x"));

        node.applyAll();

        List<Answer> answers = client.answers();
        assertThat(answers).extracting(Answer::xid).containsExactly(1, 2, 3);
        assertThat(answers.get(1).text()).isEqualTo("initial");
    }

    @Test
    void eventFollowsTheReplyThatSetItsWatchAndPrecedesTheReplyOfItsWrite() {
        client.send(sync(1), get(2, "/a", true), set(3, "/a", "x"));

        node.applyAll();

        assertThat(client.xids()).containsExactly(1, 2, EVENT, 3);
    }

    @Test
    void eventOfAnotherClientsWritePrecedesTheReadThatShowsIt() {
        client.call(get(1, "/a", true));
        node.connect().send(set(1, "/a", "other"));
        client.send(sync(2), get(3, "/a", false));

        node.settle();

        assertThat(client.xids()).containsExactly(EVENT, 2, 3);
    }

    @Test
    void pingAndAuthOvertakeAWriteInTheLog() {
        client.send(set(1, "/a", "x"), get(2, "/a", false), ping(), auth("digest", "user:secret"));

        assertThat(client.xids()).containsExactly(PING, AUTH);
    }

    @Test
    void pingOvertakesWritesThatTheNodeHasNoCapacityFor() {
        node.capacity = 0;

        client.send(set(1, "/a", "x"), ping(), set(2, "/a", "y"), ping(), get(3, "/a", false));
        assertThat(client.xids()).containsExactly(PING, PING);
        for (byte each : ping()) {
            client.send(new byte[] {each});
        }
        assertThat(client.xids()).containsExactly(PING);

        node.capacity = Long.MAX_VALUE;
        node.elapse(100);
        assertThat(client.xids()).containsExactly(1, 2, 3);
    }

    @Test
    void failedWritesAreAnsweredInTheirPlace() {
        client.send(set(1, "/a", "x"), set(2, "/a", "large"), set(3, "/a", "no space"), get(4, "/a", false));

        node.applyNext();
        node.failNext(Outcome.TOO_LARGE);
        node.failNext(Outcome.DISK_LOW);

        assertThat(client.answers())
                .extracting(Answer::xid, Answer::error)
                .containsExactly(
                        tuple(1, 0),
                        tuple(2, ErrorCode.BAD_ARGUMENTS.code()),
                        tuple(3, ErrorCode.SYSTEM_ERROR.code()),
                        tuple(4, 0));
    }

    @Test
    void writeWithAnUnknownOutcomeClosesTheConnectionWithoutAReply() {
        client.send(set(1, "/a", "x"), get(2, "/a", false));

        node.failNext(Outcome.UNKNOWN);

        assertThat(client.closed).isTrue();
        assertThat(client.answers()).isEmpty();
        assertThat(node.frontend.status().outstandingRequests()).isZero();
    }

    @Test
    void repliesWaitWhileTheLeaseHasLapsed() {
        node.elapse(3000, () -> {});
        client.send(get(1, "/a", false), ping());
        assertThat(client.answers()).isEmpty();

        node.passBarriers();

        assertThat(client.xids()).containsExactly(1, PING);
    }

    /** No tick runs here, so a lost wake-up leaves a request unanswered. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void randomPipelinesKeepTheirOrderUnderBackpressure(int seed) {
        Random random = new Random(seed);
        node.capacity = 120_000;
        List<ScriptedSocket> clients = List.of(client, node.connect(), node.connect());
        List<List<String>> expected = new ArrayList<>();
        for (ScriptedSocket each : clients) {
            String path = "/own" + expected.size();
            each.call(create(1, path, 0));
            each.clientReads = false;
            expected.add(sendRandomRequests(each, path, random));
        }

        for (int step = 0; step < 1000; step++) {
            switch (random.nextInt(4)) {
                case 0 -> clients.get(random.nextInt(3)).readUnsent();
                case 1 -> clients.get(random.nextInt(3)).send();
                case 2 -> node.passBarriers();
                default -> {
                    if (!node.log.isEmpty()) {
                        node.applyNext();
                    }
                }
            }
        }
        for (int round = 0; round < 300; round++) {
            node.settle();
            clients.forEach(each -> each.send().readUnsent());
        }

        for (int i = 0; i < clients.size(); i++) {
            List<String> values = expected.get(i);
            List<Answer> answers = clients.get(i).answers();
            assertThat(answers.stream().map(Answer::xid).toList())
                    .isEqualTo(IntStream.range(0, values.size()).boxed().toList());
            assertThat(answers)
                    .allMatch(answer -> values.get(answer.xid()) == null
                            || values.get(answer.xid()).equals(answer.text()));
            clients.get(i).disconnect();
        }
        assertThat(node.frontend.status().clientBytes()).isZero();
        assertThat(node.frontend.status().outstandingRequests()).isZero();
    }

    /** Returns the value that each read must see, and null for other requests. */
    private static List<String> sendRandomRequests(ScriptedSocket client, String path, Random random) {
        List<String> expected = new ArrayList<>();
        String value = "initial";
        for (int xid = 0; xid < 200; xid++) {
            int kind = random.nextInt(5);
            if (kind == 0) {
                value = xid + "x".repeat(random.nextInt(4) == 0 ? 100_000 : 1);
            }
            client.send(kind == 0 ? set(xid, path, value) : kind == 1 ? sync(xid) : get(xid, path, false));
            expected.add(kind > 1 ? value : null);
        }
        return expected;
    }
}
