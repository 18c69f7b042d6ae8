package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.internal.tree.ZNode;
import io.zab.zookeeper.internal.wire.JuteWriter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Encodes the names of a node's children. It keeps large lists until the next tick, because many clients ask at once. */
final class Listings {
    private static final int CHILDREN_MIN = 256;

    /** A node's {@code pzxid} changes whenever it gains or loses a child. */
    private record Key(String path, long pzxid) {}

    private final Map<Key, byte[]> encoded = new HashMap<>();
    private final long bytesMax;
    private long bytes;

    Listings(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void write(String path, ZNode node, JuteWriter out) {
        Key key = node.children().size() < CHILDREN_MIN ? null : new Key(path, node.pzxid());
        byte[] known = key == null ? null : encoded.get(key);
        if (known != null) {
            out.writeRaw(known);
            return;
        }
        int start = out.size();
        out.writeInt(node.children().size());
        node.children().forEach(child -> out.writeString(child.key()));
        long size = 2L * path.length() + out.size() - start;
        if (key != null && bytes + size <= bytesMax) {
            bytes += size;
            encoded.put(key, Arrays.copyOfRange(out.array(), start, out.size()));
        }
    }

    void clear() {
        encoded.clear();
        bytes = 0;
    }
}
