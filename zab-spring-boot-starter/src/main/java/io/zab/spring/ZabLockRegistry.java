package io.zab.spring;

import io.zab.recipes.Coordination;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/** Gives Spring Integration the recipes' locks. It keeps no state, because all views of a name share ownership. */
final class ZabLockRegistry implements LockRegistry<Lock> {
    private final Coordination coordination;

    ZabLockRegistry(Coordination coordination) {
        this.coordination = coordination;
    }

    @Override
    public Lock obtain(Object lockKey) {
        return coordination
                .lock(name(Objects.requireNonNull(lockKey, "lockKey")))
                .asLock();
    }

    /** Rejects other types, because their text may differ between nodes and each node would then get its own lock. */
    private static String name(Object key) {
        if (key instanceof CharSequence || key instanceof UUID || key instanceof Number) {
            return key.toString();
        }
        throw new IllegalArgumentException(
                "The lock key is a " + key.getClass().getName() + ". Use a string, a UUID or a number");
    }
}
