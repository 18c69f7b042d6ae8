package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaChecksTest {
    private static final Function<Tally, StateDigest> DEFAULT = _ -> StateDigest.ofSnapshot();

    enum Bug {
        NONE,
        RANDOM,
        RESTORE_DROPS,
        RESTORE_STOPS,
        RESTORE_ADDS,
        RESTORE_OVERWRITES,
        LIVE_FIELD,
        LIVE_MAP,
        SNAPSHOT_OMITS
    }

    private static class Tally implements TypedStateMachine<Long, Long> {
        final Bug bug;
        final Function<Tally, StateDigest> digest;
        final Semaphore changed = new Semaphore(0);
        final Map<Long, Long> counts;
        transient long appliedHere;
        long last;

        Tally(Bug bug, int capacity, Function<Tally, StateDigest> digest) {
            this.bug = bug;
            this.digest = digest;
            counts = new HashMap<>(capacity);
        }

        @Override
        public Long apply(Long key, Transaction transaction) {
            counts.merge(key, bug == Bug.RANDOM ? UUID.randomUUID().getLeastSignificantBits() : 1, Long::sum);
            last = key;
            changed.release();
            return ++appliedHere;
        }

        @Override
        public Snapshot snapshot() {
            Map<Long, Long> view = bug == Bug.LIVE_MAP ? counts : new LinkedHashMap<>(counts);
            long lastView = last;
            return out -> {
                out.writeInt(view.size());
                for (var entry : view.entrySet()) {
                    out.writeLong(entry.getKey());
                    out.writeLong(entry.getValue());
                }
                if (bug != Bug.SNAPSHOT_OMITS) {
                    out.writeLong(bug == Bug.LIVE_FIELD ? last : lastView);
                }
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            if (bug != Bug.RESTORE_ADDS && bug != Bug.RESTORE_OVERWRITES) {
                counts.clear();
            }
            for (int left = in.readInt(); left > 0; left--) {
                counts.merge(in.readLong(), in.readLong(), (old, read) -> bug == Bug.RESTORE_ADDS ? old + read : read);
            }
            if (bug == Bug.RESTORE_DROPS) {
                in.skipNBytes(Long.BYTES);
            } else if (bug != Bug.SNAPSHOT_OMITS && bug != Bug.RESTORE_STOPS) {
                last = in.readLong();
            }
        }

        @Override
        public StateDigest replicaDigest() {
            return digest.apply(this);
        }
    }

    private static TestCluster<Mount<Long, Long, Tally>> start(Bug bug, Function<Tally, StateDigest> digest) {
        TestCluster<Mount<Long, Long, Tally>> cluster = TestCluster.start(2, (id, builder) -> {
            var mount = Mount.of(2, "tally", 1, Codec.longs(), new Tally(bug, 16 * id, digest));
            builder.mount(Mount.of(1, "correct", 1, Codec.longs(), new Tally(Bug.NONE, 16, DEFAULT)))
                    .mount(mount);
            return mount;
        });
        cluster.get(1).propose(2L).join();
        cluster.get(1).propose(17L).join();
        return cluster;
    }

    @Test
    void acceptsHashMapsThatIterateDifferently() {
        try (var cluster = start(Bug.NONE, DEFAULT)) {
            Function<Tally, List<Long>> order = tally -> List.copyOf(tally.counts.keySet());
            assertThat(cluster.get(1).read(order).join())
                    .isNotEqualTo(cluster.get(2).read(order).join());

            cluster.assertReplicasAgree();
            cluster.assertStateSurvivesRestore();
        }
    }

    @Test
    void snapshotThatIsDeclaredAsTheDigestHidesNoOmittedField() {
        try (var cluster = TestCluster.start(1, builder -> {
            var tally = new Tally(Bug.SNAPSHOT_OMITS, 16, _ -> StateDigest.ofSnapshot(1));
            var mount = Mount.of(1, "tally", 1, Codec.longs(), tally);
            builder.mount(mount);
            return mount;
        })) {
            cluster.get(1).propose(2L).join();

            assertThatThrownBy(cluster::assertStateSurvivesRestore).hasMessageContaining("this.last is 2 and 0");
        }
    }

    @Test
    void snapshotThatIsDeclaredAsTheDigestMustHaveOneOrder() {
        try (var cluster = start(Bug.NONE, _ -> StateDigest.ofSnapshot(1))) {
            assertThatThrownBy(cluster::assertReplicasAgree).hasMessageContaining("the digests differ");
        }
    }

    @Test
    void findsARandomApply() {
        try (var cluster = start(Bug.RANDOM, DEFAULT)) {
            assertThatThrownBy(cluster::assertReplicasAgree)
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("Nodes 1 and 2", "\"tally\"", "this.counts[17]");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "RESTORE_DROPS, this.last is 17 and 0",
        "SNAPSHOT_OMITS, this.last is 17 and 0",
        "RESTORE_STOPS, 8 bytes unread",
        "RESTORE_ADDS, restore must replace the whole state",
        "RESTORE_OVERWRITES, restore must replace the whole state",
        "LIVE_FIELD, immutable view",
        "LIVE_MAP, immutable view"
    })
    void findsStateThatDoesNotSurviveARestore(Bug bug, String message) {
        try (var cluster = start(bug, DEFAULT)) {
            cluster.assertReplicasAgree();
            assertThatThrownBy(cluster::assertStateSurvivesRestore)
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("\"tally\"", message);
        }
    }

    /** Has no name before its second command, and can then not be written, restored or digested. */
    private static final class LateName implements TypedStateMachine<String, Boolean> {
        final String failingStep;
        final boolean live;
        int commands;
        String name;

        LateName(String failingStep, boolean live) {
            this.failingStep = failingStep;
            this.live = live;
        }

        private void requireName(String step) {
            if (step.equals(failingStep)) {
                Objects.requireNonNull(name);
            }
        }

        @Override
        public Boolean apply(String command, Transaction transaction) {
            name = ++commands < 2 ? null : command;
            return true;
        }

        @Override
        public Snapshot snapshot() {
            requireName("snapshot");
            int count = commands;
            String view = name == null && !failingStep.equals("write") ? "" : name;
            return out -> {
                out.writeInt(count);
                out.writeUTF(live ? name : view);
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            commands = in.readInt();
            String read = in.readUTF();
            name = read.isEmpty() ? null : read;
            requireName("restore");
        }

        @Override
        public StateDigest replicaDigest() {
            requireName("digest");
            return StateDigest.ofSnapshot();
        }

        TestCluster<Mount<String, Boolean, LateName>> start() {
            var cluster = TestCluster.start(1, builder -> {
                var mount = Mount.of(1, "name", 1, Codec.strings(), new LateName(failingStep, live));
                builder.mount(mount);
                return mount;
            });
            List.of("a", "b", "c")
                    .forEach(command -> cluster.get(1).propose(command).join());
            return cluster;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "write", "restore", "digest"})
    void acceptsAStateMachineWhoseEarlyStatesHaveANullField(String failingStep) {
        try (var cluster = new LateName(failingStep, false).start()) {
            assertThatCode(cluster::assertStateSurvivesRestore).doesNotThrowAnyException();
        }
    }

    @Test
    void findsALiveViewAlthoughTheEarlyStatesCannotBeWritten() {
        try (var cluster = new LateName("write", true).start()) {
            assertThatThrownBy(cluster::assertStateSurvivesRestore)
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("immutable view");
        }
    }

    @Test
    void ownDigestDecidesWhatIsCompared() {
        Function<Tally, StateDigest> onlyLast = tally -> {
            long last = tally.last;
            return StateDigest.of(1, out -> out.writeLong(last));
        };
        try (var ignored = start(Bug.RANDOM, onlyLast);
                var optedOut = start(Bug.RANDOM, _ -> StateDigest.none());
                var omitted = start(Bug.SNAPSHOT_OMITS, onlyLast)) {
            ignored.assertReplicasAgree();
            optedOut.assertReplicasAgree();
            assertThatThrownBy(omitted::assertStateSurvivesRestore).hasMessageContaining("the digests differ");
        }
    }

    @Test
    @Tag("long")
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void restoreCheckEndsIfARepeatedApplyBlocks() throws Exception {
        BlockingQueue<Long> feed = new ArrayBlockingQueue<>(1);
        CountDownLatch interrupted = new CountDownLatch(1);
        class Feeding extends Tally {
            Feeding() {
                super(Bug.NONE, 16, _ -> StateDigest.of(1, _ -> {}));
            }

            @Override
            public Long apply(Long key, Transaction transaction) {
                try {
                    feed.put(key);
                } catch (InterruptedException _) {
                    interrupted.countDown();
                }
                return super.apply(key, transaction);
            }
        }
        try (var cluster = TestCluster.start(1, builder -> {
            var mount = Mount.of(1, "feed", 1, Codec.longs(), new Feeding());
            builder.mount(mount);
            return mount;
        })) {
            cluster.get(1).propose(1L).join();

            cluster.assertStateSurvivesRestore();

            assertThat(interrupted.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }
}
