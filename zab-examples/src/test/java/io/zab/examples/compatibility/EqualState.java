package io.zab.examples.compatibility;

import static io.zab.server.ChildJvm.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Compares nodes by their backups, which hold the state and the active version of every mount. */
public final class EqualState {
    // A backup's head starts with a magic number and a checksum.
    private static final int FORMAT_OFFSET = 3;
    private static final int HEAD_LENGTH_OFFSET = 8;
    private static final int ZXID_OFFSET = 12;

    public interface BackupSource {
        /** Returns a new backup of a node, or nothing if the node cannot take one now. */
        Optional<byte[]> backup(int id) throws Exception;
    }

    private EqualState() {}

    /** Takes backups of nodes 1 to {@code nodes} until all have one at the same zxid. Stop the writers first. */
    public static void assertOn(int nodes, BackupSource source) throws Exception {
        Map<Long, Map<Integer, ByteBuffer>> statesByZxid = new HashMap<>();
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        for (int attempt = 0; ; attempt++) {
            assertThat(deadline - System.nanoTime())
                    .as("time left for backups of all nodes at one zxid")
                    .isPositive();
            int id = 1 + attempt % nodes;
            Optional<byte[]> backup = source.backup(id);
            if (backup.isEmpty()) {
                continue;
            }
            ByteBuffer file = ByteBuffer.wrap(backup.get());
            long zxid = file.getLong(ZXID_OFFSET);
            ByteBuffer data = join(file.position(file.getInt(HEAD_LENGTH_OFFSET)), Integer.BYTES);
            ByteBuffer state = file.get(FORMAT_OFFSET) == 1 ? data : sections(data);
            Map<Integer, ByteBuffer> states = statesByZxid.computeIfAbsent(zxid, _ -> new HashMap<>());
            states.forEach((other, expected) -> assertThat(state.mismatch(expected))
                    .as("first byte in which nodes %d and %d differ at zxid %x", id, other, zxid)
                    .isEqualTo(-1));
            states.put(id, state);
            if (states.size() == nodes) {
                return;
            }
        }
    }

    /** Returns each section's id, version and bytes. */
    private static ByteBuffer sections(ByteBuffer data) {
        ByteBuffer all = ByteBuffer.allocate(data.remaining());
        for (int left = data.getInt(); left > 0; left--) {
            short id = data.getShort();
            short nameLength = data.getShort();
            int version = data.position(data.position() + nameLength).getInt();
            all.putShort(id).putInt(version).put(join(data, 0));
        }
        return all.flip();
    }

    /** Joins chunks of a length, a checksum and data, up to the length 0. */
    private static ByteBuffer join(ByteBuffer in, int checksumBytes) {
        ByteBuffer joined = ByteBuffer.allocate(in.remaining());
        for (int length = in.getInt(); length > 0; length = in.getInt()) {
            int start = in.position() + checksumBytes;
            joined.put(in.slice(start, length));
            in.position(start + length);
        }
        return joined.flip();
    }

    /** Takes a backup through a node's HTTP API. */
    public static Optional<byte[]> backup(NodeClient client, URI node) throws IOException, InterruptedException {
        NodeClient.Answer answer = client.send(node, "POST", "/backup", new byte[0], DEADLINE);
        return answer.status() == 200 ? Optional.of(answer.body()) : Optional.empty();
    }
}
