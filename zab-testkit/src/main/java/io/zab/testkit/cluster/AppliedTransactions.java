package io.zab.testkit.cluster;

import io.zab.Transaction;
import io.zab.VersionedSchema;
import io.zab.Zxid;
import io.zab.protocol.control.MountVersion;
import io.zab.testkit.internal.Replica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The first transactions that a cluster's nodes have applied to the application's state machines. Thread-safe. */
final class AppliedTransactions {
    private static final int COUNT_MAX = 10_000;
    private static final int BYTES_MAX = 8 << 20;

    private record Entry(int mount, Transaction transaction) {}

    private final SortedMap<Zxid, Entry> entries = new TreeMap<>();
    private long bytes;

    synchronized void add(Transaction applied, int mount) {
        boolean full = entries.size() >= COUNT_MAX || bytes >= BYTES_MAX;
        if (!full && mount == MountVersion.ACTIVATION_MOUNT) {
            addActivation(applied);
        }
        if (full || mount > Replica.APPLICATION_ID_MAX || entries.containsKey(applied.zxid())) {
            return;
        }
        // The payload is a view of a much larger array.
        byte[] copy = new byte[applied.payload().limit()];
        applied.payload().get(0, copy);
        bytes += copy.length;
        entries.put(applied.zxid(), new Entry(mount, withPayload(applied, ByteBuffer.wrap(copy))));
    }

    private void addActivation(Transaction applied) {
        try {
            MountVersion active =
                    MountVersion.decode(applied.payload().duplicate().rewind());
            entries.put(
                    applied.zxid(), new Entry(active.id(), withPayload(applied, Replica.activation(active.version()))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized List<Transaction> of(Replica replica) {
        return entries.values().stream()
                .filter(entry -> entry.mount() == replica.id())
                .filter(entry -> replica.machine() instanceof VersionedSchema
                        || !Replica.isActivation(entry.transaction().payload()))
                .map(entry ->
                        withPayload(entry.transaction(), entry.transaction().payload()))
                .toList();
    }

    private static Transaction withPayload(Transaction transaction, ByteBuffer payload) {
        return new Transaction(
                transaction.zxid(), transaction.proposer(), transaction.leaderTime(), payload.asReadOnlyBuffer());
    }
}
