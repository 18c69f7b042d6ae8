package io.zab.message;

import io.zab.Zxid;
import java.nio.ByteBuffer;

/**
 * One record of the log.
 *
 * @param zxid its position in the log
 * @param kind its kind
 * @param mount the state machine it is for; 0 is the application's
 * @param peer the id of the peer that submitted it, or 0 if the leader created it
 * @param incarnation the zxid of that peer's registration record as a long, or 0 if there is none
 * @param sequence the request's sequence number within the incarnation, starting at 1, or 0 if there is none
 * @param payload a read-only view, never null
 */
public record LogRecord(
        Zxid zxid, RecordKind kind, int mount, int peer, long incarnation, long sequence, ByteBuffer payload) {
    @Override
    public String toString() {
        return kind + " " + zxid + (peer == 0 ? "" : " of " + peer + "/" + incarnation + "/" + sequence) + " ("
                + payload.remaining() + " bytes)";
    }
}
