package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Violation;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Tests deduplication (rules A1 and A2) directly, because rule A5 keeps duplicates out of real histories. Replays the
 * latest requests against a copy of the peer table. None may take effect, whether it came from a peer's current process
 * or an earlier one.
 */
final class DeduplicationTrial implements Applier.Sink {
    private static final int BATCHES = 16;

    private final ModelPeer peer;

    private DeduplicationTrial(ModelPeer peer) {
        this.peer = peer;
    }

    /** @param table the header of the snapshot that the process is taking */
    static void of(SimProcess process, SnapshotHeader table) {
        RequestBlock.Builder again = new RequestBlock.Builder(1024);
        ModelBatch at = process.model().applied();
        for (int i = 0; i < BATCHES && at.parent() != null; i++, at = at.parent()) {
            at.batch().forEach(record -> {
                if (record.kind() == RecordKind.TRANSACTION) {
                    again.add(
                            record.kind(),
                            record.mount(),
                            record.peer(),
                            record.incarnation(),
                            record.sequence(),
                            ByteBuffer.allocate(0));
                }
            });
        }
        if (again.count() > 0) {
            Batch batch = new BatchBuilder(
                            table.zxid(),
                            new Zxid(table.zxid().value() + 1),
                            0,
                            table.ends().leadership())
                    .add(again.build())
                    .build();
            new Applier(PeerId.of(process.id()), process.opening().boot(), table)
                    .apply(batch, new DeduplicationTrial(process.model()));
        }
    }

    @Override
    public byte[] transaction(int mount, Transaction transaction) {
        throw Violation.of("A1, A2", "%s would apply a request from peer %s twice", peer, transaction.proposer());
    }

    @Override
    public void completed(long sequence, Zxid zxid, @Nullable Object result) {}
}
