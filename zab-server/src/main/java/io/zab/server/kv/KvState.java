package io.zab.server.kv;

import io.zab.Zxid;
import io.zab.collect.PersistentMap;
import io.zab.heap.ArrayLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of the whole store at one zxid. Any thread may keep and read it. An update copies only the path to
 * the changed key, so keeping an old view is cheap at any size.
 */
public final class KvState {
    static final KvState EMPTY = new KvState(Zxid.NONE, PersistentMap.empty(), 0);

    private static final int ENTRY_BYTES = 200;

    private final Zxid zxid;
    private final PersistentMap<String, KvEntry> tree;
    private final long bytes;

    private KvState(Zxid zxid, PersistentMap<String, KvEntry> tree, long bytes) {
        this.bytes = bytes;
        this.zxid = zxid;
        this.tree = tree;
    }

    /** Returns the zxid of the last applied transaction. */
    public Zxid zxid() {
        return zxid;
    }

    public int entries() {
        return tree.size();
    }

    public @Nullable KvEntry get(String key) {
        return tree.get(key);
    }

    /** Returns the first entry after a key, or null. The empty string precedes all keys. */
    @Nullable
    KvEntry after(String key) {
        PersistentMap.Node<String, KvEntry> next = tree.higher(key);
        return next == null ? null : next.value();
    }

    /** Visits the entries in key order. */
    public void forEach(Consumer<KvEntry> action) {
        tree.forEach(node -> action.accept(node.value()));
    }

    /** Returns the heap that the entries take at most. */
    long bytes() {
        return bytes;
    }

    long growth(String key, byte[] value) {
        return charge(key, value) - chargeOf(key);
    }

    private long chargeOf(String key) {
        KvEntry entry = tree.get(key);
        return entry == null ? 0 : charge(key, entry.value());
    }

    private static long charge(String key, byte[] value) {
        return ENTRY_BYTES + 2L * key.length() + ArrayLayout.IN_USE.bytesOf(value.length);
    }

    KvState with(Zxid now, KvEntry entry) {
        return new KvState(now, tree.put(entry.key(), entry), bytes + growth(entry.key(), entry.value()));
    }

    KvState without(Zxid now, String key) {
        return new KvState(now, tree.remove(key), bytes - chargeOf(key));
    }

    KvState at(Zxid now) {
        return new KvState(now, tree, bytes);
    }

    /** Returns a digest of all keys, zxids and values, for comparing the entries of two nodes. */
    public String sha256() {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every Java platform has SHA-256", e);
        }
        ByteBuffer header = ByteBuffer.allocate(16);
        forEach(entry -> {
            byte[] key = entry.key().getBytes(StandardCharsets.UTF_8);
            // Include the lengths, so that "ab"+"c" and "a"+"bc" differ.
            header.clear()
                    .putInt(key.length)
                    .putInt(entry.value().length)
                    .putLong(entry.zxid().value());
            digest.update(header.flip());
            digest.update(key);
            digest.update(entry.value());
        });
        return HexFormat.of().formatHex(digest.digest());
    }
}
