package io.zab.protocol.control;

import io.zab.PeerId;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The payload of a no-op record. All nodes see it at the same log position, and ignore it if they cannot read it.
 *
 * <p>Except for a {@link CheckRecord}, it starts like a {@link MountVersion}. A request or a
 * reply continues with:
 *
 * <pre>
 *   byte 1 (request) or 2 (reply)    short count    a short for each observer
 * </pre>
 */
public sealed interface Announcement
        permits Announcement.OfMount, Announcement.KindQuestion, Announcement.OwnKind, CheckRecord {
    /** States which version of a mount the sender runs. */
    sealed interface OfMount extends Announcement {
        MountVersion mount();
    }

    /** Asks for no reply. */
    record Runs(MountVersion mount) implements OfMount {
        @Override
        public byte[] encode() {
            return mount.encode();
        }
    }

    /** Asks the other nodes for their versions. */
    record Request(MountVersion mount) implements OfMount {
        private static final int CODE = 1;

        @Override
        public byte[] encode() {
            return withTail(mount, CODE, List.of());
        }
    }

    /** Answers a {@link Request}, and names the observers that are connected to the sender. */
    record Reply(MountVersion mount, List<PeerId> observers) implements OfMount {
        private static final int CODE = 2;

        @Override
        public byte[] encode() {
            return withTail(mount, CODE, observers);
        }

        @Override
        public byte[] encode(int bytesMax) {
            int count = Math.min(observers.size(), (bytesMax - mount.encode().length - 3) / 2);
            return withTail(mount, CODE, observers.subList(0, count));
        }
    }

    /** Asks the listening nodes for their {@link OwnKind}. */
    record KindQuestion() implements Announcement {
        @Override
        public byte[] encode() {
            return withoutMount("");
        }
    }

    /** States what the sender has under mount id 0. */
    record OwnKind(MachineKind kind) implements Announcement {
        @Override
        public byte[] encode() {
            return withoutMount(kind.name());
        }
    }

    byte[] encode();

    /** Encodes this announcement, without the observers that do not fit into {@code bytesMax}. */
    default byte[] encode(int bytesMax) {
        return encode();
    }

    /**
     * Decodes a payload, and leaves its position unchanged.
     *
     * @throws IOException if the payload is malformed, or is a check record of a later version
     */
    static Announcement decode(ByteBuffer payload) throws IOException {
        CheckRecord check = CheckRecord.decode(payload);
        if (check != null) {
            return check;
        }
        MountVersion head = MountVersion.decode(payload);
        if (head.id() == MountVersion.ACTIVATION_MOUNT) {
            return head.name().isEmpty() ? new KindQuestion() : new OwnKind(MachineKind.parse(head.name()));
        }
        ByteBuffer tail = payload.duplicate().position(payload.position() + head.encode().length);
        int code = tail.hasRemaining() ? tail.get() : 0;
        if (code != Request.CODE && code != Reply.CODE) {
            return new Runs(head);
        }
        try {
            List<PeerId> observers = new ArrayList<>();
            for (int left = Short.toUnsignedInt(tail.getShort()); left > 0; left--) {
                observers.add(PeerId.of(Short.toUnsignedInt(tail.getShort())));
            }
            return code == Request.CODE ? new Request(head) : new Reply(head, observers);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("the announcement's list of observers is malformed", e);
        }
    }

    private static byte[] withoutMount(String text) {
        return new MountVersion(MountVersion.ACTIVATION_MOUNT, text, 1).encode();
    }

    private static byte[] withTail(MountVersion mount, int code, List<PeerId> observers) {
        byte[] head = mount.encode();
        ByteBuffer out = ByteBuffer.allocate(head.length + 3 + 2 * observers.size());
        out.put(head).put((byte) code).putShort((short) observers.size());
        observers.forEach(peer -> out.putShort((short) peer.value()));
        return out.array();
    }
}
