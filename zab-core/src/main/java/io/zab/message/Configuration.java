package io.zab.message;

import io.zab.PeerId;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The cluster's voting members: the data directory registered for each voter. A configuration is always a log record,
 * never a local file (rules B2, B7).
 *
 * @param formation the cluster identity
 * @param voters the storage id registered for each voter; unmodifiable and never empty
 * @param payloadBytesMax the largest payload that may be proposed, shared so that no peer commits a record that is too
 *     large for another
 */
public record Configuration(FormationId formation, SortedMap<PeerId, StorageId> voters, int payloadBytesMax) {
    private static final byte FORMAT = 1;

    public Configuration {
        voters = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(voters));
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("A configuration has at least one voter");
        }
    }

    /** Returns whether {@code storage} is the directory registered for {@code peer}. */
    public boolean binds(PeerId peer, StorageId storage) {
        return storage.equals(voters.get(peer));
    }

    /** Encodes this configuration as a record payload. */
    public ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(1 + 16 + 4 + 4 + voters.size() * 20);
        out.put(FORMAT);
        putId(out, formation.value());
        out.putInt(payloadBytesMax).putInt(voters.size());
        voters.forEach((peer, storage) -> {
            out.putInt(peer.value());
            putId(out, storage.value());
        });
        return out.flip();
    }

    /**
     * Decodes a payload written by {@link #encode()}.
     *
     * @throws MalformedBatchException if the bytes are not a valid configuration
     */
    public static Configuration decode(ByteBuffer payload) {
        ByteBuffer in = payload.duplicate();
        try {
            byte format = in.get();
            if (format != FORMAT) {
                throw new MalformedBatchException(
                        "A configuration of format " + format + "; this version reads " + FORMAT);
            }
            FormationId formation = new FormationId(takeId(in));
            int payloadBytesMax = in.getInt();
            int size = in.getInt();
            SortedMap<PeerId, StorageId> voters = new TreeMap<>();
            for (int i = 0; i < size; i++) {
                if (voters.put(PeerId.of(in.getInt()), new StorageId(takeId(in))) != null) {
                    throw new MalformedBatchException("A configuration names a voter twice");
                }
            }
            if (in.hasRemaining() || payloadBytesMax < 0) {
                throw new MalformedBatchException("A configuration of " + size + " voters, at most " + payloadBytesMax
                        + " bytes of payload, with " + in.remaining() + " bytes left over");
            }
            return new Configuration(formation, voters, payloadBytesMax);
        } catch (java.nio.BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedBatchException(
                    "A configuration of " + payload.remaining() + " bytes cannot be read: " + e);
        }
    }

    private static void putId(ByteBuffer out, UUID id) {
        out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    private static UUID takeId(ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong());
    }

    @Override
    public String toString() {
        return voters.keySet().stream().map(PeerId::toString).collect(Collectors.joining(",", "{", "}"));
    }
}
