package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.FormationId;
import io.zab.message.Opening;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.testkit.internal.fuzz.FuzzTarget;
import io.zab.testkit.internal.fuzz.Fuzzing;
import io.zab.transport.Hello;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.codec.MalformedFrameException;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Fuzzes the preface and the hello, which a plaintext node reads from any stranger. The input's first byte sets how
 * many bytes arrive at a time; if it is negative, checksums are not repaired.
 */
class HelloFuzzTest implements FuzzTarget {
    private static final Hello OWN = hello(1, new FormationId(Samples.uuid(1)));

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void mutatedHandshakesGiveAHelloOrAreRefusedAsMalformed() throws IOException {
        Fuzzing.runMutations(this, 1, 3000);
    }

    private static Hello hello(int peer, FormationId clusterId) {
        Opening opening = new Opening(
                new StorageId(Samples.uuid(3)),
                new BootId(Samples.uuid(5)),
                new Promise(4, PeerId.of(2)),
                Zxid.of(3, 17));
        return new Hello(
                "orders",
                Samples.peers(1, 2, 3),
                PeerId.of(peer),
                opening,
                clusterId,
                1 << 20,
                Duration.ofMillis(50),
                Duration.ofMillis(400));
    }

    @Override
    public List<byte[]> seeds() {
        return Stream.of(hello(2, null), hello(3, OWN.formation()))
                .map(hello -> Wiring.bytes(HelloCodec.encode(hello, 1)))
                .map(frame -> ByteBuffer.allocate(1 + HelloCodec.PREFACE_BYTES + frame.length)
                        .put((byte) 100)
                        .putInt(HelloCodec.MAGIC)
                        .putShort((short) HelloCodec.VERSION_MIN)
                        .putShort((short) HelloCodec.VERSION_MAX)
                        .put(frame)
                        .array())
                .toList();
    }

    @Override
    public boolean parse(byte[] input) {
        int frames = 1 + HelloCodec.PREFACE_BYTES;
        if (input.length > frames && input[0] >= 0) {
            byte[] repaired = FrameChecksums.repair(Arrays.copyOfRange(input, frames, input.length));
            return read(ByteBuffer.allocate(frames + repaired.length)
                    .put(input, 0, frames)
                    .put(repaired)
                    .array());
        }
        return input.length > 0 && read(input);
    }

    private static boolean read(byte[] input) {
        EmbeddedChannel channel = new EmbeddedChannel();
        Acceptor acceptor = new Acceptor();
        channel.pipeline().addLast(new Connection("test", channel, acceptor));
        int step = 1 + (input[0] & 0x7F);
        for (int at = 1; at < input.length && acceptor.malformed == null && acceptor.lost == null; at += step) {
            channel.writeInbound(Unpooled.wrappedBuffer(input, at, Math.min(step, input.length - at)));
        }
        // A connection reports any unexpected exception as a loss.
        assertThat(acceptor.lost).isNull();
        channel.finishAndReleaseAll();
        if (acceptor.malformed != null) {
            assertThat(acceptor.malformed).doesNotContain("\n", "\r", "\u001b");
            return false;
        }
        return acceptor.hello != null;
    }

    /** Decodes and checks hellos as both sides of the handshake do. */
    private static final class Acceptor implements Phase {
        private boolean hasPreface;
        private Hello hello;
        private String malformed;
        private String lost;

        @Override
        public void preface(int min, int max) {
            assertThat(hasPreface).isFalse();
            hasPreface = true;
        }

        @Override
        public void frame(Wire.Frame frame, byte[] raw) throws MalformedFrameException {
            assertThat(hasPreface).isTrue();
            assertThat(raw).isEmpty();
            if (frame.hasHello()) {
                hello = HelloCodec.decode(frame.getHello());
                assertThat(HelloCodec.decode(HelloCodec.encode(hello, 1).getHello()))
                        .isEqualTo(hello);
                assertThat(String.valueOf(Hello.whyNotLinked(OWN, hello))).doesNotContain("\n", "\r", "\u001b");
            }
        }

        @Override
        public void progress() {
            throw new AssertionError("Raw bytes were accepted before the handshake ended");
        }

        @Override
        public void writable() {}

        @Override
        public void lost(String reason) {
            lost = reason;
        }

        @Override
        public void tlsFailed(String reason) {
            malformed(new MalformedFrameException(reason));
        }

        @Override
        public void malformed(MalformedFrameException cause) {
            malformed = cause.getMessage();
        }
    }
}
