package io.zab.transport.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.testkit.internal.fuzz.FuzzTarget;
import io.zab.testkit.internal.fuzz.Fuzzing;
import io.zab.transport.netty.FrameChecksums;
import io.zab.transport.netty.Samples;
import io.zab.transport.netty.Wiring;
import io.zab.transport.netty.wire.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Fuzzes the frames, messages, batches and announced addresses of an established link. The input's first byte sets how many bytes arrive at
 * a time; if it is negative, checksums are not repaired.
 */
class FramesFuzzTest implements FuzzTarget {
    private static final int SEED_BYTES_MAX = 2048;

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void mutatedFramesAreDecodedOrRefusedAsMalformed() throws IOException {
        Fuzzing.runMutations(this, 1, 5000);
    }

    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        for (Message message : Samples.all()) {
            byte[] stream = Wiring.bytes(List.of(message));
            if (stream.length <= SEED_BYTES_MAX) {
                seeds.add(ByteBuffer.allocate(1 + stream.length)
                        .put((byte) 100)
                        .put(stream)
                        .array());
            }
        }
        seeds.add(inTwoPieces(Samples.records(10)));
        byte[] addresses = Wiring.bytes(AddressCodec.encode(List.of(
                new PeerAddress(PeerId.of(1), "zab-1.example", 7400),
                new PeerAddress(PeerId.of(2), "192.0.2.2", 1),
                new PeerAddress(PeerId.of(65_535), "fd00::3%1", 65_535))));
        seeds.add(ByteBuffer.allocate(1 + addresses.length)
                .put((byte) 100)
                .put(addresses)
                .array());
        return seeds;
    }

    /** The encoder splits only messages that are too long for a seed. */
    private static byte[] inTwoPieces(Message message) {
        Encoded encoded = MessageEncoder.encode(message);
        int total = encoded.rawBytes();
        Wire.Frame.Builder piece = Wire.Frame.newBuilder().setPiece(Wire.Piece.getDefaultInstance());
        ByteBuffer seed = ByteBuffer.allocate(SEED_BYTES_MAX)
                .put((byte) 100)
                .put(Wiring.bytes(
                        encoded.frame().setRawTotal(total).setRawHere(10).build()))
                .put(encoded.raw().slice(0, 10))
                .put(Wiring.bytes(List.of(new Message.LinkPing(Samples.peers(1)))))
                .put(Wiring.bytes(piece.setRawHere(total - 10).build()))
                .put(encoded.raw().slice(10, total - 10));
        return Arrays.copyOf(seed.array(), seed.position());
    }

    @Override
    public boolean parse(byte[] input) {
        if (input.length == 0) {
            return false;
        }
        byte[] given = Arrays.copyOfRange(input, 1, input.length);
        byte[] stream = input[0] < 0 ? given : FrameChecksums.repair(given);
        List<Object> messages = decode(stream, stream.length);
        assertThat(decode(stream, 1 + (input[0] & 0x7F))).isEqualTo(messages);
        if (messages == null) {
            return false;
        }
        for (Object message : messages) {
            byte[] encoded = message instanceof Announced announced
                    ? Wiring.bytes(AddressCodec.encode(announced.addresses()))
                    : Wiring.bytes(List.of((Message) message));
            assertThat(decode(encoded, encoded.length)).containsExactly(message);
            if (message instanceof Message.Records records && records.batch() != null) {
                List<Object> read = new ArrayList<>();
                records.batch().forEach(read::add);
                assertThat(read).hasSize(records.batch().count());
            }
        }
        return !messages.isEmpty();
    }

    private record Announced(List<PeerAddress> addresses) {}

    private static Object decode(Wire.Frame frame, byte[] raw) throws MalformedFrameException {
        if (!frame.hasAddresses()) {
            return MessageDecoder.decode(Samples.SENDER, frame, raw);
        }
        List<PeerAddress> addresses =
                List.copyOf(AddressCodec.decode(frame.getAddresses()).values());
        for (PeerAddress address : addresses) {
            // The address book inspects and logs each address. Neither check looks a name up.
            assertThatCode(() -> AddressCodec.isLoopback(address)).doesNotThrowAnyException();
            assertThatCode(() -> AddressCodec.isAnnounceable(address)).doesNotThrowAnyException();
            assertThat(address.hostAndPort()).doesNotContain("\n", "\r", "\u001b");
        }
        return new Announced(addresses);
    }

    /** Returns the messages and announcements, or null if the stream is malformed. */
    private static List<Object> decode(byte[] stream, int step) {
        try {
            return Wiring.decode(stream, stream.length, step, FramesFuzzTest::decode);
        } catch (MalformedFrameException e) {
            assertThat(e.getMessage()).doesNotContain("\n", "\r", "\u001b");
            return null;
        }
    }
}
