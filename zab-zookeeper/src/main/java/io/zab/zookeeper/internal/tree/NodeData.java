package io.zab.zookeeper.internal.tree;

import io.zab.zookeeper.internal.wire.JuteWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Packs a node's data as null, one array or an array of parts. G1 gives a large array up to twice its size, which the
 * tree's limit does not count. A wrapper object would add to the size of every small node.
 */
final class NodeData {
    private static final int PART_BYTES = 16 * 1024;

    private NodeData() {}

    static @Nullable Object pack(byte @Nullable [] data) {
        if (data == null || data.length <= PART_BYTES) {
            return data;
        }
        byte[][] parts = new byte[(data.length - 1) / PART_BYTES + 1][];
        Arrays.setAll(
                parts, i -> Arrays.copyOfRange(data, i * PART_BYTES, Math.min(data.length, (i + 1) * PART_BYTES)));
        return parts;
    }

    static byte @Nullable [] unpack(@Nullable Object packed) {
        return packed instanceof byte[][] parts
                ? new JuteWriter(length(parts)).writeParts(parts).finish()
                : (byte[]) packed;
    }

    static int length(@Nullable Object packed) {
        if (packed instanceof byte[][] parts) {
            return (parts.length - 1) * PART_BYTES + parts[parts.length - 1].length;
        }
        return packed == null ? 0 : ((byte[]) packed).length;
    }

    static JuteWriter write(@Nullable Object packed, JuteWriter out) {
        return packed instanceof byte[][] parts
                ? out.writeInt(length(parts)).writeParts(parts)
                : out.writeBuffer((byte[]) packed);
    }
}
