package io.zab.spring;

import static io.zab.spring.Contexts.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.DataDirectoryException;
import io.zab.Mount;
import io.zab.OnDiskStateMachine;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.TypedOnDiskStateMachine;
import io.zab.ZabNode;
import io.zab.embedded.Zab;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** A state machine with a database, under Spring and under {@link Zab}. */
@Tag("integration")
class OnDiskStateTest {
    @TempDir
    Path directory;

    /** Counts the commands in a file. */
    static class Count implements OnDiskStateMachine, TypedOnDiskStateMachine<Long, Long> {
        final AtomicInteger openMinusClose = new AtomicInteger();
        final AtomicInteger restores = new AtomicInteger();
        private Path file;
        private long count;

        @Override
        public byte[] open(Path folder) throws IOException {
            openMinusClose.incrementAndGet();
            file = folder.resolve("count");
            count = 0;
            if (!Files.exists(file)) {
                return null;
            }
            try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
                count = in.readLong();
                return in.readAllBytes();
            }
        }

        @Override
        public void commit(byte[] bookmark) throws IOException {
            Files.write(
                    file,
                    ByteBuffer.allocate(Long.BYTES + bookmark.length)
                            .putLong(count)
                            .put(bookmark)
                            .array());
        }

        @Override
        public void sync() {}

        @Override
        public void close() {
            openMinusClose.decrementAndGet();
        }

        @Override
        public Long apply(Long command, Transaction transaction) {
            return ++count;
        }

        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[] {(byte) ++count};
        }

        @Override
        public Snapshot snapshot() {
            long copy = count;
            return out -> out.writeLong(copy);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            restores.incrementAndGet();
            count = in.readLong();
        }

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.of(1, snapshot());
        }
    }

    /** Spring closes an AutoCloseable however it was registered. */
    static final class CloseableCount extends Count implements AutoCloseable {}

    @Configuration(proxyBeanMethods = false)
    static class Untyped {
        @Bean
        StateMachine count() {
            return new Count();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stateMachineBeanKeepsItsDatabaseUnlessCheckpointsAreOff(boolean checkpoints) {
        Count[] bean = new Count[1];
        for (byte start = 1; start <= 2; start++) {
            byte expected = start;
            Contexts.standalone(directory)
                    .withPropertyValues(checkpoints ? new String[0] : new String[] {"zab.checkpoints=false"})
                    .withUserConfiguration(Untyped.class)
                    .run(context -> {
                        bean[0] = (Count) context.getBean("count");
                        ZabNode node = context.getBean(ZabNode.class);
                        assertThat(node.propose(new byte[1]).get().result()).containsExactly(expected);
                        node.admin().takeSnapshot(DEADLINE).get();
                    });
            assertThat(bean[0].openMinusClose)
                    .as("only the node closes the database")
                    .hasValue(0);
        }
        assertThat(bean[0].restores).hasValue(checkpoints ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void springDoesNotCloseTheBeanBehindAMount(boolean enabled) {
        CloseableCount count = new CloseableCount();
        var mount = Mount.of(1, "count", 1, Codec.longs(), count);

        // The bean must not also become the untyped state machine.
        Contexts.standalone(directory)
                .withPropertyValues("zab.enabled=" + enabled)
                .withConfiguration(AutoConfigurations.of(DisabledNodeAutoConfiguration.class))
                .withBean("count", AutoCloseable.class, () -> count, bean -> bean.setAutowireCandidate(false))
                .withBean(Mount.class, () -> mount)
                .run(_ -> {
                    if (enabled) {
                        assertThat(mount.propose(1L).get()).isOne();
                    }
                });

        assertThat(count.openMinusClose).hasValue(0);
    }

    @Test
    void zabMovesBackAfterASnapshotWithoutCheckpoints() throws Exception {
        Properties properties = new Properties();
        properties.setProperty("zab.standalone", "true");
        properties.setProperty("zab.data-dir", directory.toString());
        countAndSnapshot(properties, 1);
        assertThat(countAndSnapshot(properties, 2).restores).hasValue(0);
        assertThatThrownBy(() -> Zab.start(properties))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("zab.checkpoints=false");

        properties.setProperty("zab.checkpoints", "false");
        countAndSnapshot(properties, 3);

        assertThat(countAndSnapshot(properties, 4).restores).hasValue(1);
    }

    private static Count countAndSnapshot(Properties properties, long expected) throws Exception {
        Count count = new Count();
        var mount = Mount.of(1, "count", 1, Codec.longs(), count);
        try (Zab zab = Zab.start(properties, builder -> builder.mount(mount))) {
            assertThat(mount.propose(1L, DEADLINE).get()).isEqualTo(expected);
            zab.node().admin().takeSnapshot(DEADLINE).get();
        }
        assertThat(count.openMinusClose).hasValue(0);
        return count;
    }
}
