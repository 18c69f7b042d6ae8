package io.zab.testkit.internal.sim;

import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.StoreOp;
import io.zab.storage.Store;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Simulates the log thread of a process: executes queued operations in order and syncs once per group. */
final class SimLogThread {
    private sealed interface Waiting {
        record Op(long number, StoreOp op) implements Waiting {}

        record Read(long id, ReadOp op) implements Waiting {}
    }

    private static final long SPARE_RESERVE_BYTES = 1 << 20;

    private final SimProcess process;
    private final Environment environment;
    private final Store store;
    private final Deque<Waiting> queue = new ArrayDeque<>();
    private @Nullable SimStorageThread storageThread;
    private boolean busy;
    private boolean provesNext;
    private long proofs;
    private long queuedBytes;

    SimLogThread(SimProcess process, Environment environment, Store store) {
        this.process = process;
        this.environment = environment;
        this.store = store;
    }

    void useStorageThread(SimStorageThread thread) {
        storageThread = thread;
    }

    /** Starts recording the durable position periodically. Doing so takes no virtual time. */
    void start() {
        environment.schedule(process, Environment.Work.PROVE, () -> {
            provesNext = true;
            if (!busy) {
                process.onDisk(this::prove);
            }
            start();
        });
    }

    private void prove() throws IOException {
        if (provesNext) {
            provesNext = false;
            store.reviewSpares(store.usableBytes() >= SPARE_RESERVE_BYTES);
            store.prove();
            // Half of the proofs lag behind later appends, so the process cannot count on them.
            if (storageThread == null || ++proofs % 2 == 0) {
                if (storageThread != null) {
                    storageThread.finish();
                }
                process.proved();
            }
        }
    }

    boolean busy() {
        return busy;
    }

    void offer(long number, StoreOp op) {
        queue.add(new Waiting.Op(number, op));
        queuedBytes += QueueLimits.bytes(op);
        process.queued("its log thread", queuedBytes, process.bounds().log());
        begin();
    }

    void offer(long id, ReadOp op) {
        queue.add(new Waiting.Read(id, op));
        begin();
    }

    private void begin() {
        if (!busy && !queue.isEmpty()) {
            busy = true;
            boolean reads = queue.peek() instanceof Waiting.Read;
            environment.schedule(process, reads ? Environment.Work.LOG_READ : Environment.Work.LOG_WRITE, this::write);
        }
    }

    private void write() {
        process.onDisk(() -> {
            prove();
            long last = 0;
            boolean writes = false;
            for (int i = 0; i < environment.groupMax() && !queue.isEmpty(); i++) {
                Waiting next = queue.remove();
                switch (next) {
                    case Waiting.Op op -> {
                        writes |= !(op.op instanceof StoreOp.ReceiveChunk || op.op instanceof StoreOp.PublishSnapshot);
                        queuedBytes -= QueueLimits.bytes(op.op);
                        process.beforeStoreOp(op.op);
                        store.perform(op.op);
                        last = op.number;
                    }
                    case Waiting.Read read -> {
                        ReadResult result = store.read(read.op);
                        process.answer(read.id, result);
                    }
                }
            }
            if (last > 0) {
                long number = last;
                boolean proves = writes;
                environment.schedule(process, Environment.Work.LOG_SYNC, () -> sync(number, proves));
            } else {
                busy = false;
                begin();
            }
        });
    }

    private void sync(long number, boolean proves) {
        process.onDisk(() -> {
            store.sync();
            process.stored(number, proves);
            busy = false;
            begin();
        });
    }
}
