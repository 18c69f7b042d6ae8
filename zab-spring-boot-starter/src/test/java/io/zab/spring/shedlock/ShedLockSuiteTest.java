package io.zab.spring.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the tests that ShedLock publishes for its providers. They sleep until locks expire. */
@Tag("long")
@ExtendWith(RepeatAfterStall.class)
class ShedLockSuiteTest extends AbstractExtensibleLockProviderIntegrationTest implements AutoCloseable {
    private final Zab zab = Zab.inMemory();

    @AfterEach
    @Override
    public void close() {
        zab.close();
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return new ZabLockProvider(zab.coordination());
    }

    @Override
    protected void assertUnlocked(String name) {
        Optional<SimpleLock> lock = getLockProvider().lock(lockConfig(name));
        assertThat(lock).isPresent();
        lock.orElseThrow().unlock();
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(getLockProvider().lock(lockConfig(name))).isEmpty();
    }
}
