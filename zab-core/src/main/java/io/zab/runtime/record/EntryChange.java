package io.zab.runtime.record;

import io.zab.codec.MapLayout;
import org.jspecify.annotations.Nullable;

/**
 * One step of an operator's transaction.
 *
 * @param expected the value that the key must have; null for no condition
 * @param written the value that it gets; null if the change is only a condition
 * @param since the lowest version that can read the written entry
 */
@SuppressWarnings("ArrayRecordComponent") // Changes are never compared.
public record EntryChange(
        MapLayout map,
        byte[] key,
        @Nullable Content expected,
        @Nullable Content written,
        int since) {
    /** @param bytes null if the key is absent */
    @SuppressWarnings("ArrayRecordComponent")
    public record Content(byte @Nullable [] bytes) {
        public static final Content ABSENT = new Content(null);
    }

    /** Says that one change has stopped its transaction, which has changed nothing. */
    public static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        /** What is wrong with the change. */
        public enum Part {
            KEY,
            VALUE,
            EXPECT
        }

        private final int index;
        private final Part part;

        RefusedException(int index, Part part, @Nullable String message) {
            super(message);
            this.index = index;
            this.part = part;
        }

        /** Returns the change's position in its transaction. */
        public int index() {
            return index;
        }

        public Part part() {
            return part;
        }
    }
}
