package io.zab.codec;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the values of one map for a function without keeping them. Not thread-safe.
 *
 * <p><b>Invariant:</b> a loan stays here for as long as the function can change its value, because each of the value's
 * collections refers to it. So a key has one value that can change, and the garbage collector decides only how often it is decoded.
 */
public final class Loans<K> {
    /** A decoded value that has not changed yet. */
    public final class Loan {
        private final K key;
        private final byte[] stored;
        private final Object value;
        private boolean tracked = true;

        private Loan(K key, byte[] stored) {
            this.key = key;
            this.stored = stored;
            this.value = codec.decodeTrackedValue(stored);
            Runnable listener = () -> {
                if (beforeChange instanceof Consumer<Loan> open) {
                    open.accept(this);
                }
            };
            codec.shape().visitParts(value, (part, _) -> {
                tracked &= ValueShape.isUnmodifiable(part) || ChangeTracker.listen(part, listener);
                return tracked;
            });
        }

        public K key() {
            return key;
        }

        public Object value() {
            return value;
        }

        /** Returns false if the value can change without a report, as a byte array or a constructor's own copy can. */
        public boolean isTracked() {
            return tracked;
        }

        /** Estimates the heap that the value takes. */
        public long heapBytes() {
            return codec.shape().heapBytes(value, stored.length);
        }
    }

    private final class Held extends WeakReference<Loan> {
        final K key;

        Held(Loan loan) {
            super(loan, collected);
            this.key = loan.key;
        }
    }

    private final MapCodec codec;
    private final Map<K, Held> loans = new HashMap<>();
    private final ReferenceQueue<Loan> collected = new ReferenceQueue<>();
    private volatile @Nullable Consumer<Loan> beforeChange;

    /** @param beforeChange called by the thread that is about to change a value, also after its loan has ended */
    public Loans(MapCodec codec, Consumer<Loan> beforeChange) {
        this.codec = codec;
        this.beforeChange = beforeChange;
    }

    /** Returns null if the key's loan has ended, or the function can no longer change its value. */
    private @Nullable Loan find(K key) {
        Held held = loans.get(key);
        return held == null ? null : held.get();
    }

    @SuppressWarnings("ReferenceEquality")
    public boolean isCurrent(Loan loan) {
        return find(loan.key) == loan;
    }

    /** Returns the key's loan, which it begins if there is none. */
    public Loan lend(K key, byte[] stored) {
        Loan current = find(key);
        if (current != null) {
            return current;
        }
        for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
            loans.remove(((Loans<?>.Held) gone).key, gone);
        }
        Loan loan = new Loan(key, stored);
        loans.put(key, new Held(loan));
        return loan;
    }

    public void end(K key) {
        loans.remove(key);
    }

    public void endIf(Predicate<K> test) {
        loans.keySet().removeIf(test);
    }

    /** Ends all loans. A value that the function has returned then no longer refers to the listener. */
    public void close() {
        loans.clear();
        beforeChange = null;
    }
}
