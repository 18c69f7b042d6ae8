package io.zab.protocol.leader;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.Configuration;
import io.zab.message.RecordKind;
import io.zab.protocol.state.PeerContext;
import java.nio.ByteBuffer;

/** Builds the configuration and seal records that a leader appends after its epoch record, one per batch. */
final class LeaderRecords {
    private LeaderRecords() {}

    /** A configuration that replaces the previous one once it is committed (rule B7). */
    static Batch configuration(PeerContext context, Configuration configuration) {
        return next(context, RecordKind.CONFIGURATION, configuration.encode());
    }

    /** A seal, which records that the configuration at {@code configuration} is committed (rules B4, B7). */
    static Batch seal(PeerContext context, Zxid configuration) {
        return next(
                context,
                RecordKind.SEAL,
                ByteBuffer.allocate(Long.BYTES).putLong(configuration.value()).flip());
    }

    private static Batch next(PeerContext context, RecordKind kind, ByteBuffer payload) {
        Zxid last = context.history.last();
        return new BatchBuilder(last, last.plus(1), context.wallMillis(), context.leadership)
                .add(kind, payload)
                .build();
    }
}
