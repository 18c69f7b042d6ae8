package io.zab.spring.shedlock;

import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.process.Conflicts;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Keeps ShedLock's locks in the configuration store, under {@code shedlock/}. The starter provides this bean if the
 * application has ShedLock and no provider of its own.
 *
 * <p>As in a database, a lock does not depend on its holder's node: it lasts until it is unlocked and {@code
 * lockAtLeastFor} has passed, or until {@code lockAtMostFor} has passed. Expiry follows the wall clock of the cluster's
 * leader. Without a quorum, the methods throw ShedLock's {@code LockException} after the node's {@code proposeTimeout}.
 * They ignore interrupts, so that an interrupted task still unlocks.
 *
 * <p>A new leader with a different clock shifts the expiry. An attempt that takes {@code lockAtMostFor} or longer, and
 * at least a second, does not get the lock. The cluster deletes the keys of expired locks.
 */
public final class ZabLockProvider implements ExtensibleLockProvider {
    private final Coordination zab;
    private final LockTable table;

    /** Creates a provider. All providers of a cluster and namespace share their locks. */
    public ZabLockProvider(Coordination coordination) {
        this.zab = coordination;
        this.table = new LockTable(coordination.config());
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        UUID owner = UUID.randomUUID();
        if (Conflicts.isNamespaceUnconfirmed(zab)) {
            confirmNamespace(configuration.getName(), owner);
        }
        return table.acquire(configuration.getName(), owner, configuration.getLockAtMostFor())
                ? Optional.of(new HeldLock(configuration, owner))
                : Optional.empty();
    }

    /** A request for a hold announces the namespace, and is refused while older instances use another. A write is not. */
    private void confirmNamespace(String name, UUID unique) {
        try {
            zab.lock("shedlock/" + unique).tryAcquire(Duration.ZERO).join().ifPresent(Hold::close);
        } catch (CompletionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new LockException("Cannot acquire the lock \"" + name + "\": " + cause.getMessage(), cause);
        }
    }

    private final class HeldLock extends AbstractSimpleLock {
        private final UUID owner;
        private final long acquiredNanos = System.nanoTime();

        HeldLock(LockConfiguration configuration, UUID owner) {
            super(configuration);
            this.owner = owner;
        }

        @Override
        protected void doUnlock() {
            Duration rest = lockConfiguration.getLockAtLeastFor().minusNanos(System.nanoTime() - acquiredNanos);
            table.release(lockConfiguration.getName(), owner, rest);
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            UUID successor = UUID.randomUUID();
            return table.extend(extended.getName(), owner, successor, extended.getLockAtMostFor())
                    ? Optional.of(new HeldLock(extended, successor))
                    : Optional.empty();
        }
    }
}
