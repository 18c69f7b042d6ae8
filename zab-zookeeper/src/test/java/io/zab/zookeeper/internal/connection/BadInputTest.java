package io.zab.zookeeper.internal.connection;

import static io.zab.zookeeper.internal.connection.ClientFrames.auth;
import static io.zab.zookeeper.internal.connection.ClientFrames.create;
import static io.zab.zookeeper.internal.connection.ClientFrames.frame;
import static io.zab.zookeeper.internal.connection.ClientFrames.get;
import static io.zab.zookeeper.internal.connection.ClientFrames.hello;
import static io.zab.zookeeper.internal.connection.ClientFrames.helloAgain;
import static io.zab.zookeeper.internal.connection.ClientFrames.request;
import static io.zab.zookeeper.internal.connection.ClientFrames.set;
import static io.zab.zookeeper.internal.connection.ClientFrames.watchPersistently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.zab.zookeeper.internal.auth.Logins;
import io.zab.zookeeper.internal.connection.ClientFrames.Answer;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.OpCode;
import io.zab.zookeeper.internal.wire.Reply;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a client gets for malformed requests, and at each limit. */
class BadInputTest {
    private final ScriptedNode node = new ScriptedNode();
    private final ScriptedSocket client = node.connectAndCreate();

    private void assertFails(byte[] request, ErrorCode error) {
        assertThat(client.call(request).error()).isEqualTo(error.code());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Integer.MIN_VALUE, 0x100000, Integer.MAX_VALUE})
    void frameLengthOutOfRangeCloses(int length) {
        byte[] prefix = ByteBuffer.allocate(4).putInt(length).array();

        assertThat(node.accept().send(prefix).closed).isTrue();
        assertThat(client.send(prefix).closed).isTrue();
        assertThat(client.answers()).isEmpty();
    }

    @Test
    void largestFrameIsAccepted() {
        int overhead = set(1, "/a", "").length - Integer.BYTES;

        assertFails(set(1, "/a", "x".repeat(0xfffff - overhead)), ErrorCode.OK);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 7})
    void frameWithoutAHeaderCloses(int length) {
        byte[] frame = frame(out -> out.writeRaw(new byte[length]));

        assertThat(node.accept().send(frame).closed).isTrue();
        assertThat(client.send(frame).closed).isTrue();
    }

    @Test
    void wordIsAnsweredOnlyInsteadOfAHandshake() {
        byte[] word = "ruok\n".getBytes(StandardCharsets.US_ASCII);

        ScriptedSocket probe = node.accept().send(word);

        assertThat(probe.received.getFirst())
                .asString(StandardCharsets.US_ASCII)
                .isEqualTo("imok");
        assertThat(probe.closed).isTrue();
        assertThat(client.send(word).closed).isTrue();
        assertThat(client.received).isEmpty();
    }

    @Test
    void connectionWithoutAWholeHandshakeClosesAfterTenSeconds() {
        ScriptedSocket slow = node.accept();
        node.elapse(9900);
        assertThat(slow.send(Arrays.copyOf(hello(5000), 20)).closed).isFalse();

        node.elapse(100);

        assertThat(slow.closed).isTrue();
    }

    @Test
    void clientThatDoesNotReadItsLastReplyClosesAfterTenSeconds() {
        ScriptedSocket probe = node.accept();
        probe.clientReads = false;
        assertThat(probe.send("ruok".getBytes(StandardCharsets.US_ASCII)).closed)
                .isFalse();

        node.elapse(10_000);

        assertThat(probe.closed).isTrue();
    }

    @Test
    void clientThatClosesItsSideStillGetsTheWholeAnswerToItsWord() {
        ScriptedSocket probe = node.accept();
        probe.clientReads = false;

        probe.send("ruok".getBytes(StandardCharsets.US_ASCII)).endInput();
        probe.readUnsent();

        assertThat(probe.received).hasSize(1);
        assertThat(probe.closed).isTrue();
    }

    @Test
    void oneAddressGetsSixtyConnectionsAtATime() {
        List<ScriptedSocket> sockets =
                Stream.generate(() -> new ScriptedSocket(node, 999)).limit(62).toList();
        assertThat(sockets.subList(0, 60)).noneMatch(socket -> socket.closed);
        assertThat(sockets.subList(60, 62)).allMatch(socket -> socket.closed);
        assertThat(node.accept().closed).isFalse();

        sockets.get(0).disconnect();

        assertThat(new ScriptedSocket(node, 999).closed).isFalse();
        assertThat(new ScriptedSocket(node, 999).closed).isTrue();
    }

    @Test
    void everyTruncationOfAWriteGetsMarshallingErrorAndIsNotProposed() {
        byte[] whole = create(2, "/b", 0);
        for (int end = 12; end < whole.length; end++) {
            byte[] part = Arrays.copyOfRange(whole, 4, end);

            client.send(frame(out -> out.writeRaw(part)));

            assertThat(node.log).isEmpty();
            assertThat(client.answers()).extracting(Answer::error).containsExactly(ErrorCode.MARSHALLING_ERROR.code());
        }
    }

    @Test
    void badPathFlagOrAclGetsAnErrorAndKeepsTheConnection() {
        assertFails(create(2, "relative", 0), ErrorCode.BAD_ARGUMENTS);
        assertFails(create(3, "/b", 99), ErrorCode.BAD_ARGUMENTS);
        assertFails(get(4, "relative", false), ErrorCode.NO_NODE);
        assertFails(
                request(
                        5,
                        OpCode.CREATE,
                        out -> out.writeString("/b")
                                .writeBuffer(null)
                                .writeInt(0)
                                .writeInt(0)),
                ErrorCode.INVALID_ACL);
        assertFails(request(6, OpCode.RECONFIG, Reply.Body.NONE), ErrorCode.RECONFIG_DISABLED);

        assertThat(client.closed).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {OpCode.CHECK, 20, -10, 999})
    void unknownOperationIsAnsweredInOrderAndThenCloses(int opCode) {
        client.send(set(1, "/a", "x"), request(2, opCode, Reply.Body.NONE), set(3, "/a", "y"));
        node.settle();

        assertThat(client.answers())
                .extracting(Answer::xid, Answer::error)
                .containsExactly(tuple(1, 0), tuple(2, ErrorCode.UNIMPLEMENTED.code()));
        assertThat(client.closed).isTrue();
    }

    @Test
    void unknownAuthSchemeFailsAndCloses() {
        assertFails(auth("kerberos", "user"), ErrorCode.AUTH_FAILED);

        assertThat(client.closed).isTrue();
    }

    @Test
    void tooManyIdentitiesFailAndClose() {
        for (int i = 1; i < Logins.IDENTITIES_MAX; i++) {
            assertFails(auth("digest", "user" + i + ":secret"), ErrorCode.OK);
        }

        assertFails(auth("digest", "last:secret"), ErrorCode.AUTH_FAILED);
        assertThat(client.closed).isTrue();
    }

    @Test
    void connectionWithTooManyWatchesClosesAndFreesThem() {
        ScriptedSocket other = node.connect();
        other.call(get(1, "/a", true));

        for (int i = 0; i < 20_000 && !client.closed; i++) {
            client.send(watchPersistently(i, "/" + i + "p".repeat(1000)));
        }

        assertThat(client.closed).isTrue();
        assertThat(other.closed).isFalse();
        assertThat(node.frontend.status().watches()).isEqualTo(1);
    }

    @Test
    void fullTreeRefusesGrowthUntilDataIsRemoved() {
        String megabyte = "x".repeat(1_000_000);
        for (int i = 0; i < 4; i++) {
            client.call(create(i, "/n" + i, 0));
            assertFails(set(i, "/n" + i, megabyte), ErrorCode.OK);
        }

        assertFails(set(5, "/a", megabyte), ErrorCode.SYSTEM_ERROR);
        assertFails(set(6, "/n0", ""), ErrorCode.OK);
        assertFails(set(7, "/a", megabyte), ErrorCode.OK);
    }

    @Test
    void sessionAboveTheLimitIsRefusedButAnExistingOneMoves() {
        for (int i = 1; i < ScriptedNode.SESSIONS; i++) {
            node.connect();
        }

        ScriptedSocket extra = node.accept().send(hello(5000));
        ScriptedSocket moved = node.accept().send(helloAgain(client.welcome(), 5000));
        node.settle();

        assertThat(extra.closed).isTrue();
        assertThat(extra.received).isEmpty();
        assertThat(moved.welcome().session()).isEqualTo(client.welcome().session());
    }
}
