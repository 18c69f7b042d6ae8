package io.zab.message;

/** The kind of a log record. Unknown kinds are rejected, never skipped. */
public enum RecordKind {
    /**
     * The epoch record {@code (e,0)}, or NEWLEADER. During bootstrap its payload is a {@link Configuration} (rule B2).
     */
    EPOCH(1),
    /** A configuration that replaces the previous one (rule B7). */
    CONFIGURATION(2),
    /** Records that a configuration is committed. The payload is the configuration's zxid (rule B4). */
    SEAL(3),
    /**
     * The registration record of a peer's process. The payload is its {@link BootId}, and the record's zxid becomes its
     * incarnation (rule A1).
     */
    BIRTH(4),
    /**
     * A no-op record, which consumes a sequence number but reaches no state machine. It replaces an expired request
     * (rule A7) or carries a peer's announcement.
     */
    VOID(5),
    /** An application transaction. */
    TRANSACTION(6);

    private static final RecordKind[] ALL = values();

    private final byte code;

    RecordKind(int code) {
        this.code = (byte) code;
    }

    /** Returns the byte that encodes this kind on the wire and on disk. */
    public byte code() {
        return code;
    }

    /** Returns whether the leader creates records of this kind itself. Each such record has a batch of its own. */
    public boolean isMadeByLeader() {
        return this == EPOCH || this == CONFIGURATION || this == SEAL;
    }

    /**
     * Decodes a kind.
     *
     * @throws MalformedBatchException if the code is unknown
     */
    static RecordKind of(byte code) {
        for (RecordKind kind : ALL) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw new MalformedBatchException(
                "Unknown record kind " + code + "; a newer version wrote it, or the bytes are corrupt");
    }
}
