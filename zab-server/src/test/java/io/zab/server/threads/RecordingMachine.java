package io.zab.server.threads;

import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.StateMachine;
import io.zab.Transaction;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A state machine that records all request numbers, and can run an injected action during an apply or a snapshot write.
 */
final class RecordingMachine implements StateMachine {
    private static final Runnable NOTHING = () -> {};

    private final ApplyOrderCheck order;
    private final int paddingBytes;
    private final boolean swallowsIoErrors;
    private final List<Long> requests = new ArrayList<>();
    private final Queue<Runnable> whileApplying = new ConcurrentLinkedQueue<>();
    private final AtomicReference<Runnable> whileWriting = new AtomicReference<>(NOTHING);

    RecordingMachine(ApplyOrderCheck order, SplittableRandom random) {
        this.order = order;
        this.paddingBytes = random.nextInt(4) == 0 ? random.nextInt(200_000) : 0;
        this.swallowsIoErrors = random.nextBoolean();
    }

    /** Runs an action once, after this many more transactions. */
    void whileApplying(int after, Runnable action) {
        whileApplying.addAll(Collections.nCopies(after, NOTHING));
        whileApplying.add(action);
    }

    /** Runs an action once, during the next snapshot write. */
    void whileWriting(Runnable action) {
        whileWriting.set(action);
    }

    void runWritingAction() {
        whileWriting.getAndSet(NOTHING).run();
    }

    /** Must be called on the apply thread. */
    int size() {
        return requests.size();
    }

    @Override
    public byte[] apply(Transaction transaction) {
        Objects.requireNonNullElse(whileApplying.poll(), NOTHING).run();
        add(transaction.payload().getLong(0));
        return ByteBuffer.allocate(Integer.BYTES).putInt(size() - 1).array();
    }

    List<Long> requests() {
        return List.copyOf(requests);
    }

    void clear() {
        requests.clear();
    }

    void add(long request) {
        order.holds(size(), request);
        requests.add(request);
    }

    @Override
    public Snapshot snapshot() {
        List<Long> view = requests();
        return file -> {
            try (DataOutputStream out = new DataOutputStream(swallowsIoErrors ? new PrintStream(file) : file)) {
                out.writeInt(paddingBytes);
                runWritingAction();
                out.write(new byte[paddingBytes]);
                out.writeInt(view.size());
                for (long request : view) {
                    out.writeLong(request);
                }
            }
        };
    }

    /** Omits the padding, which differs between the nodes. */
    @Override
    public StateDigest replicaDigest() {
        int hash = requests.hashCode();
        return StateDigest.of(1, out -> out.writeInt(hash));
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        requests.clear();
        in.skipNBytes(in.readInt());
        for (int left = in.readInt(); left > 0; left--) {
            add(in.readLong());
        }
    }
}
