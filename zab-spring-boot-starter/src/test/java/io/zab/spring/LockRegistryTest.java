package io.zab.spring;

import static io.zab.spring.Contexts.await;
import static io.zab.spring.Contexts.singleNode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.zab.recipes.Coordination;
import io.zab.recipes.lock.FencedLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

class LockRegistryTest {
    @TempDir
    Path directory;

    @Test
    void keyNamesAReentrantLockOfTheRecipes() {
        singleNode(directory).run(context -> {
            LockRegistry<?> registry = context.getBean(LockRegistry.class);
            UUID key = UUID.randomUUID();
            FencedLock same = context.getBean(Coordination.class).lock(key.toString());

            Lock lock = registry.obtain(key);
            assertThat(registry.obtain(key.toString())).isEqualTo(lock);
            lock.lock();
            try {
                assertThat(registry.obtain(key.toString()).tryLock()).isTrue();
                registry.obtain(key).unlock();
                assertThat(same.tryAcquire(Duration.ZERO).get()).isEmpty();
            } finally {
                lock.unlock();
            }

            assertThat(same.tryAcquire(Duration.ZERO).get()).isPresent();
        });
    }

    @Test
    void keyWhoseTextMayDifferBetweenNodesIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ZabLockRegistry(Coordination.create()).obtain(new Object()))
                .withMessageContaining("java.lang.Object");
    }

    @Test
    void springIntegrationsLeaderInitiatorHandsOverOnTheRegistry() {
        singleNode(directory).run(context -> {
            var first = new LockRegistryLeaderInitiator(context.getBean(LockRegistry.class));
            var second = new LockRegistryLeaderInitiator(context.getBean(LockRegistry.class));
            try {
                first.start();
                await("the first initiator leads", first.getContext()::isLeader);
                second.start();
                first.stop();
                await("the second initiator leads", second.getContext()::isLeader);
            } finally {
                first.destroy();
                second.destroy();
            }
        });
    }

    @Test
    void applicationsOwnRegistryTakesPrecedence() {
        singleNode(directory)
                .withBean(DefaultLockRegistry.class)
                .run(context ->
                        assertThat(context).getBean(LockRegistry.class).isInstanceOf(DefaultLockRegistry.class));
    }
}
