package io.zab.testkit.transport;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.BatchBuilder;
import io.zab.message.Message;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;

/** Sample messages for transport tests. Each carries a number that {@link #numberOf} recovers. */
public final class SampleMessages {
    private SampleMessages() {}

    /** Returns a small message that is not urgent. */
    public static Message.Ack ordinary(long number) {
        return new Message.Ack(number, 1, Zxid.of(1, number));
    }

    /** Returns a small urgent message. */
    public static Message.Heartbeat urgent(long number) {
        return new Message.Heartbeat(number, 1, number, Zxid.of(1, number), number, number);
    }

    /** Returns a batch with one record of the given payload size. */
    public static Message.Records records(long number, int payloadBytes) {
        return new Message.Records(
                number,
                1,
                new BatchBuilder(Zxid.of(1, 0), Zxid.of(1, 1), number, 0)
                        .add(RecordKind.TRANSACTION, random(number, payloadBytes))
                        .build(),
                Zxid.of(1, 0),
                number);
    }

    /** Returns a snapshot chunk of the given size. */
    public static Message.SnapshotChunk chunk(long number, int bytes) {
        return new Message.SnapshotChunk(number, 1, Zxid.of(1, 1), number, random(number, bytes), false);
    }

    /** Returns requests forwarded by {@code from}. */
    public static Message.Forward forward(PeerId from, long number, int payloadBytes) {
        RequestBlock requests = new RequestBlock.Builder(64)
                .add(RecordKind.TRANSACTION, 0, from.value(), 1, number, random(number, payloadBytes))
                .add(RecordKind.VOID, 0, from.value(), 1, number + 1, ByteBuffer.allocate(0))
                .build();
        return new Message.Forward(number, 1, requests);
    }

    /** Returns the number that a sample message was created with. */
    public static long numberOf(Message message) {
        if (message instanceof Message.InSession sample) {
            return sample.session();
        }
        throw new IllegalArgumentException("Not a sample message: " + message);
    }

    /** Returns the given ids as a set of peers. */
    public static SortedSet<PeerId> peers(int... ids) {
        SortedSet<PeerId> peers = new TreeSet<>();
        for (int id : ids) {
            peers.add(PeerId.of(id));
        }
        return peers;
    }

    private static ByteBuffer random(long seed, int bytes) {
        byte[] random = new byte[bytes];
        new Random(seed).nextBytes(random);
        return ByteBuffer.wrap(random).asReadOnlyBuffer();
    }
}
