package io.zab.runtime.mount;

import io.zab.PeerId;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The payload of an announcement: a {@link MountVersion} that its sender runs, and an optional tail that 0.2.0 ignores.
 *
 * <pre>
 *   byte 1 (request) or 2 (reply)    short count    a short for each observer
 * </pre>
 *
 * @param observers in a reply, the observers that are connected to the sender
 */
public record Announcement(MountVersion mount, Kind kind, List<PeerId> observers) {
    /** The ordinals are stored in the log. */
    public enum Kind {
        PLAIN,
        REQUEST,
        REPLY
    }

    public static Announcement plain(MountVersion mount) {
        return new Announcement(mount, Kind.PLAIN, List.of());
    }

    /** Encodes this announcement, without the observers that do not fit into {@code bytesMax}. */
    public byte[] encode(int bytesMax) {
        byte[] head = mount.encode();
        if (kind == Kind.PLAIN) {
            return head;
        }
        int count = Math.min(observers.size(), (bytesMax - head.length - 3) / 2);
        ByteBuffer out = ByteBuffer.allocate(head.length + 3 + 2 * count);
        out.put(head).put((byte) kind.ordinal()).putShort((short) count);
        observers.subList(0, count).forEach(peer -> out.putShort((short) peer.value()));
        return out.array();
    }

    public static Announcement decode(ByteBuffer payload) throws IOException {
        MountVersion mount = MountVersion.decode(payload);
        ByteBuffer tail = payload.duplicate().position(payload.position() + mount.encode().length);
        int kind = tail.hasRemaining() ? tail.get() : 0;
        if (kind <= 0 || kind >= Kind.values().length) {
            return plain(mount);
        }
        try {
            List<PeerId> observers = new ArrayList<>();
            for (int left = Short.toUnsignedInt(tail.getShort()); left > 0; left--) {
                observers.add(PeerId.of(Short.toUnsignedInt(tail.getShort())));
            }
            return new Announcement(mount, Kind.values()[kind], observers);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("the announcement's list of observers is malformed", e);
        }
    }
}
