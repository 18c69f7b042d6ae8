package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.Zxid;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The payload of a no-op record that belongs to a comparison, a repair or a requested snapshot. Readers ignore trailing bytes and unknown kinds. */
public sealed interface CheckRecord extends Announcement {

    /** Older versions read a mount's name that is longer than the record, and ignore the record. */
    int MAGIC = -1;

    /**
     * Asks the nodes to start no snapshot for a while, and to reply.
     *
     * @param atStart as in {@link ComparisonKind}
     */
    record Prepare(boolean atStart) implements CheckRecord {}

    /**
     * Replies to a {@link Prepare}. A busy node is still writing a view.
     *
     * @param advancing whether a busy node has written some of it since its last reply; a trailing byte, present only if true
     */
    record Prepared(Zxid prepare, boolean busy, boolean advancing) implements CheckRecord {
        public Prepared(Zxid prepare, boolean busy) {
            this(prepare, busy, false);
        }
    }

    /**
     * Makes the nodes hash their states after this batch, unless a comparison has begun since {@code prepare}.
     * The kind's last two components are trailing bytes, which are present only if needed.
     */
    record Compare(Zxid prepare, ComparisonKind kind) implements CheckRecord {}

    /**
     * One node's digest of one state machine.
     *
     * @param version 0 for the hash of a snapshot
     * @param code the sum of the mount's version and the digest of the empty state
     * @param agreed the last position at which the sender knows that all voters agreed
     * @param contents what {@code contentsHash} covers; a trailing byte, present only if stated
     */
    record Digest(
            Zxid position,
            int id,
            String mount,
            int version,
            long code,
            long hash,
            long contentsHash,
            Zxid agreed,
            Contents contents)
            implements CheckRecord {
        /** Returns whether the state machine has defined this digest. Only such a digest can take a node out of service. */
        public boolean isOwnDigest() {
            return version > 0;
        }
    }

    /** Whether equal states must have equal hashes of their contents. */
    enum Contents {
        /** The sender runs 0.7.0 or older. */
        UNSTATED,
        /** A state on the heap may write its snapshot in any order, and files are not hashed. */
        UNORDERED,
        /** A database writes sorted rows. */
        ROWS,
        /** Like {@link #ROWS}, of a {@link io.zab.ScannedState}. A further trailing byte states that. */
        SCANNED;

        public boolean areRows() {
            return this == ROWS || this == SCANNED;
        }
    }

    /**
     * Ends a node's report, which is whole if it has {@code digests} digests. A node that was busy states -1.
     *
     * @param starting whether the sender has not served since its start; a trailing byte, present only if true
     */
    record Reported(Zxid position, int digests, boolean diverged, boolean starting) implements CheckRecord {
        public Reported(Zxid position, int digests, Standing standing) {
            this(position, digests, standing == Standing.SUSPENDED, standing.isStarting());
        }
    }

    record Repair(PeerId node, PeerId source, long timeoutNanos) implements CheckRecord {}

    /** Ends a repair. The error is empty after a success. */
    record Repaired(Zxid position, String error) implements CheckRecord {}

    /** Asks all nodes for a snapshot. */
    record TakeSnapshot() implements CheckRecord {}

    /** Asks each node with a {@link io.zab.ScannedState} for the hash of its writes after this batch. */
    record Probe() implements CheckRecord {}

    record Probed(Zxid position, long writesHash) implements CheckRecord {}

    @Override
    default byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(512).putInt(MAGIC);
        switch (this) {
            case Prepare it -> putTrailingBit(out.put((byte) 1), it.atStart);
            case Prepared it -> {
                out.put((byte) 2).putLong(it.prepare.value()).put(bit(it.busy));
                putTrailingBit(out, it.advancing);
            }
            case Compare it -> {
                out.put((byte) 3)
                        .putLong(it.prepare.value())
                        .put(bit(it.kind.hashesContents()))
                        .put(bit(it.kind.forced()));
                if (it.kind.atStart() || it.kind.isScan()) {
                    putTrailingBit(out.put(bit(it.kind.atStart())), it.kind.isScan());
                }
            }
            case Digest it -> {
                putText(out.put((byte) 4).putLong(it.position.value()).putInt(it.id), it.mount);
                out.putInt(it.version).putLong(it.code).putLong(it.hash);
                out.putLong(it.contentsHash).putLong(it.agreed.value());
                if (it.contents != Contents.UNSTATED) {
                    putTrailingBit(out.put(bit(it.contents.areRows())), it.contents == Contents.SCANNED);
                }
            }
            case Reported it -> {
                out.put((byte) 5)
                        .putLong(it.position.value())
                        .putInt(it.digests)
                        .put(bit(it.diverged));
                putTrailingBit(out, it.starting);
            }
            case Repair it ->
                out.put((byte) 6)
                        .putInt(it.node.value())
                        .putInt(it.source.value())
                        .putLong(it.timeoutNanos);
            case Repaired it -> putText(out.put((byte) 7).putLong(it.position.value()), it.error);
            case TakeSnapshot _ -> out.put((byte) 20);
            case Probe _ -> out.put((byte) 21);
            case Probed it -> out.put((byte) 22).putLong(it.position.value()).putLong(it.writesHash);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /** Returns null for any other payload. */
    static @Nullable CheckRecord decode(ByteBuffer payload) {
        ByteBuffer in = payload.slice();
        try {
            return switch (in.getInt() == MAGIC ? in.get() : 0) {
                case 1 -> new Prepare(trailingBit(in));
                case 2 -> new Prepared(zxid(in), in.get() != 0, trailingBit(in));
                case 3 ->
                    new Compare(
                            zxid(in),
                            new ComparisonKind(in.get() != 0, in.get() != 0, trailingBit(in), trailingBit(in)));
                case 4 ->
                    new Digest(
                            zxid(in),
                            in.getInt(),
                            text(in),
                            in.getInt(),
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            zxid(in),
                            contents(in));
                case 5 -> new Reported(zxid(in), in.getInt(), in.get() != 0, trailingBit(in));
                case 6 -> new Repair(PeerId.of(in.getInt()), PeerId.of(in.getInt()), in.getLong());
                case 7 -> new Repaired(zxid(in), text(in));
                case 20 -> new TakeSnapshot();
                case 21 -> new Probe();
                case 22 -> new Probed(zxid(in), in.getLong());
                default -> null;
            };
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            return null;
        }
    }

    private static byte bit(boolean value) {
        return (byte) (value ? 1 : 0);
    }

    private static void putTrailingBit(ByteBuffer out, boolean value) {
        if (value) {
            out.put(bit(true));
        }
    }

    private static boolean trailingBit(ByteBuffer in) {
        return in.hasRemaining() && in.get() != 0;
    }

    private static Contents contents(ByteBuffer in) {
        if (!in.hasRemaining()) {
            return Contents.UNSTATED;
        }
        return in.get() != 1 ? Contents.UNORDERED : trailingBit(in) ? Contents.SCANNED : Contents.ROWS;
    }

    private static Zxid zxid(ByteBuffer in) {
        return new Zxid(in.getLong());
    }

    /** Truncates the text, so that the record fits the lowest payload limit of a node with mounts. */
    private static void putText(ByteBuffer out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(bytes.length, 127 - out.position());
        out.put((byte) length).put(bytes, 0, length);
    }

    private static String text(ByteBuffer in) {
        byte[] bytes = new byte[Byte.toUnsignedInt(in.get())];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
