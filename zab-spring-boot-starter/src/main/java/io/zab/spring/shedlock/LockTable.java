package io.zab.spring.shedlock;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.OutcomeUnknownException;
import io.zab.ResultLostException;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.config.Entry;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.support.LockException;
import org.jspecify.annotations.Nullable;

/**
 * One configuration key per lock, whose value is the text "owner duration". The duration counts from the leader's time
 * of the write. The recipes know these keys and their format, so that they can delete the expired ones.
 *
 * <p>Each operation reads the row and then writes it only if it is unchanged. An owner is never reused, so an operation
 * that is repeated after an unknown outcome recognizes its own write. That write may have expired since, so the
 * operation renews it.
 */
final class LockTable {
    private static final String LOCKS = "shedlock/locks/";
    private static final String CLOCK = "shedlock/clock";
    private static final int ATTEMPTS = 3;

    /** ShedLock expects a provider to grant even a lock of a few milliseconds, which no round trip can keep up with. */
    private static final Duration PROMPT = Duration.ofSeconds(1);

    private record Row(UUID owner, Instant expiry, long revision) {}

    private final ConfigStore store;

    LockTable(ConfigStore store) {
        this.store = store;
    }

    /** Takes the lock if it is free or has expired. */
    boolean acquire(String name, UUID owner, Duration duration) {
        return grant("acquire", name, duration, () -> {
            Row row = read(name);
            if (row != null && row.owner.equals(owner)) {
                return write(name, row, owner, duration);
            }
            if (row == null) {
                return write(name, null, owner, duration);
            }
            // The leader deletes expired rows, and may do so between the read and the write.
            return hasExpired(row) && (write(name, row, owner, duration) || write(name, null, owner, duration));
        });
    }

    /** Passes the lock to {@code successor} for a new duration, unless it has expired. */
    boolean extend(String name, UUID owner, UUID successor, Duration duration) {
        return grant("extend", name, duration, () -> {
            Row row = read(name);
            if (row != null && row.owner.equals(successor)) {
                return write(name, row, successor, duration);
            }
            return row != null && row.owner.equals(owner) && !hasExpired(row) && write(name, row, successor, duration);
        });
    }

    /** Frees the lock after {@code rest}, or now if that is not positive. A later owner's lock is left alone. */
    void release(String name, UUID owner, Duration rest) {
        attempt("release", name, () -> {
            Row row = read(name);
            if (row == null || !row.owner.equals(owner)) {
                return false;
            }
            if (rest.isPositive()) {
                return write(name, row, UUID.randomUUID(), rest);
            }
            store.txn()
                    .ifRevision(LOCKS + name, row.revision)
                    .delete(LOCKS + name)
                    .commit()
                    .join();
            return true;
        });
    }

    /** Returns whether the row now belongs to {@code owner}. */
    private boolean write(String name, @Nullable Row before, UUID owner, Duration duration) {
        long revision = before == null ? 0 : before.revision;
        if (store.compareAndSet(LOCKS + name, revision, (owner + " " + duration).getBytes(UTF_8))
                .join()) {
            return true;
        }
        // The write that came first may be that of an earlier attempt.
        Row after = read(name);
        return after != null && after.owner.equals(owner) && write(name, after, owner, duration);
    }

    private @Nullable Row read(String name) {
        return store.get(LOCKS + name).join().map(LockTable::parse).orElse(null);
    }

    private static Row parse(Entry entry) {
        String[] parts = new String(entry.value(), UTF_8).split(" ", 2);
        try {
            Duration duration = Duration.parse(parts[parts.length - 1]);
            return new Row(UUID.fromString(parts[0]), entry.time().plus(duration), entry.revision());
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new LockException("The configuration key " + entry.key() + " does not hold a lock. Delete it", e);
        }
    }

    /** Reads the leader's clock by writing a key, so that the clock of this instance does not matter. */
    private boolean hasExpired(Row row) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            store.put(CLOCK, new byte[0]).join();
            // The leader deletes the key if this instance pauses here.
            Entry now = store.get(CLOCK).join().orElse(null);
            if (now != null) {
                return !now.time().isBefore(row.expiry);
            }
        }
        return false;
    }

    /** Like {@link #attempt}, but reports no success if the lock may have expired before the answer came. */
    private static boolean grant(String verb, String name, Duration duration, BooleanSupplier operation) {
        return attempt(verb, name, () -> {
            long start = System.nanoTime();
            boolean written = operation.getAsBoolean();
            Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
            return written && (elapsed.compareTo(duration) < 0 || elapsed.compareTo(PROMPT) < 0);
        });
    }

    private static boolean attempt(String verb, String name, BooleanSupplier operation) {
        for (int attempt = 1; ; attempt++) {
            try {
                return operation.getAsBoolean();
            } catch (CompletionException e) {
                Throwable cause = e.getCause() == null ? e : e.getCause();
                boolean unknown = cause instanceof OutcomeUnknownException || cause instanceof ResultLostException;
                if (!unknown || attempt == ATTEMPTS) {
                    throw new LockException(
                            "Cannot " + verb + " the lock \"" + name + "\": " + cause.getMessage(), cause);
                }
            }
        }
    }
}
