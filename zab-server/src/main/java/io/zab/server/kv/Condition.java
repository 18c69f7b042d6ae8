package io.zab.server.kv;

import io.zab.Zxid;
import org.jspecify.annotations.Nullable;

/** The precondition of a write. It is evaluated when the write is applied, so every node gets the same result. */
public sealed interface Condition {
    /** Returns whether the condition holds for the key's current entry, which is null if the key does not exist. */
    boolean holds(@Nullable KvEntry present);

    /** No condition. */
    record Always() implements Condition {
        @Override
        public boolean holds(@Nullable KvEntry present) {
            return true;
        }
    }

    /** The key does not exist. */
    record Absent() implements Condition {
        @Override
        public boolean holds(@Nullable KvEntry present) {
            return present == null;
        }
    }

    /** The key exists and was last changed at {@code zxid}. */
    record ChangedAt(Zxid zxid) implements Condition {
        @Override
        public boolean holds(@Nullable KvEntry present) {
            return present != null && present.zxid().equals(zxid);
        }
    }
}
