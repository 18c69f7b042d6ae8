package io.zab.zookeeper.internal.connection;

import static io.zab.zookeeper.internal.connection.ClientFrames.EPHEMERAL;
import static io.zab.zookeeper.internal.connection.ClientFrames.closeSession;
import static io.zab.zookeeper.internal.connection.ClientFrames.create;
import static io.zab.zookeeper.internal.connection.ClientFrames.frame;
import static io.zab.zookeeper.internal.connection.ClientFrames.get;
import static io.zab.zookeeper.internal.connection.ClientFrames.hello;
import static io.zab.zookeeper.internal.connection.ClientFrames.helloAgain;
import static io.zab.zookeeper.internal.connection.ClientFrames.join;
import static io.zab.zookeeper.internal.connection.ClientFrames.ping;
import static io.zab.zookeeper.internal.connection.ClientFrames.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.zab.zookeeper.internal.connection.ClientFrames.Answer;
import io.zab.zookeeper.internal.connection.ClientFrames.Welcome;
import io.zab.zookeeper.internal.session.Host.Outcome;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a connection gets its session, and how it loses it. */
class HandshakeRulesTest {
    private static final Welcome EXPIRED = new Welcome(0, 0, ByteBuffer.allocate(16), 1);

    private final ScriptedNode node = new ScriptedNode();

    private ScriptedSocket shake(byte[]... frames) {
        ScriptedSocket client = node.accept().send(frames);
        node.settle();
        return client;
    }

    @Test
    void repliesWithTheReadOnlyByteOnlyIfTheClientSentIt() {
        byte[] old = frame(
                out -> out.writeInt(0).writeLong(0).writeInt(5000).writeLong(0).writeBuffer(new byte[16]));

        assertThat(shake(old).welcome().extraBytes()).isZero();
        assertThat(shake(hello(5000)).welcome().extraBytes()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"-1,4000", "0,4000", "3999,4000", "12345,12345", "40001,40000", "2147483647,40000"})
    void clampsTheTimeoutOfNewAndMovedSessions(int asked, int granted) {
        assertThat(shake(hello(asked)).welcome().timeoutMillis()).isEqualTo(granted);
        assertThat(shake(helloAgain(node.connect().welcome(), asked)).welcome().timeoutMillis())
                .isEqualTo(granted);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 15, 16, 17, 100_000})
    void wrongPasswordIsAnsweredAsExpiredAndLeavesTheSessionAlone(int length) {
        ScriptedSocket owner = node.connect();

        ScriptedSocket other = shake(hello(0, 5000, owner.welcome().session(), new byte[length]));

        assertThat(other.welcome()).isEqualTo(EXPIRED);
        assertThat(other.closed).isTrue();
        assertThat(owner.call(create(1, "/a", 0)).error()).isZero();
        assertThat(node.frontend.status().sessions()).isEqualTo(1);
    }

    @Test
    void unknownSessionIsAnsweredAsExpiredOnlyAfterABarrier() {
        ScriptedSocket client = node.accept().send(hello(0, 5000, 77, new byte[16]));
        assertThat(client.received).isEmpty();

        node.settle();

        assertThat(client.welcome()).isEqualTo(EXPIRED);
        assertThat(client.closed).isTrue();
        assertThat(node.frontend.status().sessions()).isZero();
    }

    @Test
    void sessionThatEndsDuringItsMoveIsAnsweredAsExpired() {
        ScriptedSocket old = node.connect().send(closeSession(1));
        ScriptedSocket moved = node.accept().send(helloAgain(old.welcome(), 5000));

        node.passBarriers();
        node.settle();

        assertThat(moved.welcome()).isEqualTo(EXPIRED);
    }

    @Test
    void clientThatIsAheadAfterABarrierIsClosedWithoutAReply() {
        ScriptedSocket client = node.accept().send(hello(Long.MAX_VALUE, 5000, 0, new byte[16]));
        assertThat(client.closed).isFalse();

        node.settle();

        assertThat(client.closed).isTrue();
        assertThat(client.received).isEmpty();
    }

    @Test
    void clientThatIsAheadIsAdmittedOnceTheNodeHasCaughtUp() {
        node.connect().send(create(1, "/a", 0));

        ScriptedSocket client = shake(hello(node.frontend.state().zxid() + 1, 5000, 0, new byte[16]));

        assertThat(client.welcome().session()).isPositive();
    }

    @Test
    void requestsSentWithTheHandshakeAreAnsweredAfterIt() {
        ScriptedSocket client = shake(hello(5000), create(1, "/a", 0), get(2, "/a", false));

        assertThat(client.welcome().session()).isPositive();
        assertThat(client.answers()).extracting(Answer::xid, Answer::error).containsExactly(tuple(1, 0), tuple(2, 0));
    }

    @Test
    void framesMayArriveByteByByte() {
        ScriptedSocket client = node.accept();
        for (byte each : join(hello(5000), create(1, "/a", 0), get(2, "/a", false))) {
            client.send(new byte[] {each});
            node.settle();
        }

        client.welcome();
        assertThat(client.xids()).containsExactly(1, 2);
    }

    @Test
    void writeOfTheOldConnectionHasNoEffectAfterAMove() {
        ScriptedSocket old = node.connectAndCreate();
        ScriptedSocket moved = node.accept().send(helloAgain(old.welcome(), 5000));
        node.passBarriers();
        old.send(set(2, "/a", "late"), closeSession(3));

        node.settle();

        assertThat(old.closed).isTrue();
        assertThat(old.answers()).isEmpty();
        assertThat(moved.welcome().session()).isEqualTo(old.welcome().session());
        assertThat(moved.call(get(1, "/a", false)).text()).isEqualTo("initial");
    }

    @Test
    void handshakeWaitsForAnElection() {
        node.epoch = 0;
        ScriptedSocket client = node.accept().send(hello(5000));
        node.elapse(1000);
        assertThat(client.received).isEmpty();

        node.epoch = 1;
        node.elapse(100);

        assertThat(client.welcome().session()).isPositive();
    }

    @Test
    void nodeWithoutALeaderTurnsNewClientsAway() {
        node.epoch = 0;
        ScriptedSocket early = node.accept().send(hello(40_000));
        node.elapse(3000);

        assertThat(early.closed).isTrue();
        assertThat(node.accept().send(hello(40_000)).closed).isTrue();
    }

    @Test
    void sessionOfAClientThatLeftDuringItsHandshakeExpires() {
        node.accept().send(hello(4000)).disconnect();
        node.settle();
        assertThat(node.frontend.status().sessions()).isEqualTo(1);

        node.elapse(5000);

        assertThat(node.frontend.status().sessions()).isZero();
    }

    @Test
    void handshakeThatCannotBeProposedCloses() {
        ScriptedSocket client = node.accept().send(hello(4000));

        node.failNext(Outcome.UNKNOWN);

        assertThat(client.closed).isTrue();
    }

    @Test
    void closeSessionIsAnsweredAfterEarlierRequestsAndIgnoresLaterOnes() {
        ScriptedSocket client = node.connect();

        client.send(create(1, "/a", EPHEMERAL), get(2, "/a", false), closeSession(3), create(4, "/b", 0), ping());
        node.settle();

        assertThat(client.answers())
                .extracting(Answer::xid, Answer::error)
                .containsExactly(tuple(1, 0), tuple(2, 0), tuple(3, 0));
        assertThat(client.closed).isTrue();
        assertThat(node.frontend.state().tree().find("/a")).isNull();
        assertThat(node.frontend.state().tree().find("/b")).isNull();
    }

    @Test
    void jumpToAnotherStateClosesConnectionsButKeepsSessions() {
        ScriptedSocket client = node.connectAndCreate();
        client.call(get(2, "/a", true));

        node.frontend.onRestored(node.machine.state());
        node.flush();

        assertThat(client.closed).isTrue();
        assertThat(node.frontend.status().watches()).isZero();
        assertThat(shake(helloAgain(client.welcome(), 5000)).welcome().session())
                .isEqualTo(client.welcome().session());
    }
}
