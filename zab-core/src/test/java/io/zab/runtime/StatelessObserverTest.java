package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DataDirectoryException;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.message.Message;
import io.zab.storage.DiskFile;
import io.zab.storage.disk.ScratchDisk;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Observers without a data directory. */
@Timeout(120)
@Tag("integration")
class StatelessObserverTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final int SEGMENT_BYTES = 64 << 10;

    private final RuntimeCluster cluster = new RuntimeCluster("stateless", 1);

    @TempDir
    Path directory;

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private void startVoter() {
        cluster.start(1, builder -> withShortLog(builder.dynamicMembership()));
        cluster.leader();
    }

    private static ZabNodeBuilder withShortLog(ZabNodeBuilder builder) {
        return builder.segmentBytes(SEGMENT_BYTES).snapshotEvery(1000, SEGMENT_BYTES);
    }

    private ZabNodeBuilder observer(Journal journal) {
        return withShortLog(ZabNode.builder())
                .cluster("stateless")
                .observer()
                .scratchDir(directory)
                .peers("1=memory-1:1")
                .transport(cluster.network.transport())
                .stateMachine(journal);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void replacementsCopyTheStateAndFreeTheirOldFiles() {
        startVoter();
        for (int replacement = 1; replacement <= 2; replacement++) {
            Journal journal = new Journal();
            try (ZabNode node = observer(journal).start()) {
                // The voter compacts its log, so the second observer needs a snapshot.
                for (int i = 0; i < 100; i++) {
                    node.propose(bytes("x".repeat(SEGMENT_BYTES / 4)), WAIT).join();
                }
                assertThat(journal.texts().size()).isEqualTo(100 * replacement);
                assertThat(openScratchFiles()).isPositive();
            }
            cluster.await("no scratch files", () -> openScratchFiles() == 0);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void runningObserverFreesSegmentsThatItsSnapshotsCover() {
        startVoter();
        try (ZabNode node = observer(new Journal()).snapshotEvery(1, 1).start()) {
            for (int i = 0; i < 50; i++) {
                node.propose(bytes("x".repeat(SEGMENT_BYTES / 2)), WAIT).join();
            }
            cluster.await("few scratch files", () -> {
                node.propose(bytes("start another snapshot"), WAIT).join();
                return openScratchFiles() <= 8;
            });
        }
    }

    /** Rule O7. A separate commit would double the count. */
    @Test
    void leaderSendsOneMessagePerWriteAndTheObserverStoresAll() throws Exception {
        CountingTransport counted = new CountingTransport(cluster.network.transport());
        ZabNode voter = cluster.start(1, builder -> builder.dynamicMembership().transport(counted));
        Journal journal = new Journal();
        try (ZabNode node = observer(journal).start()) {
            node.awaitReady(WAIT);
            long before = counted.sent(Message.Records.class);
            for (int i = 1; i <= 20; i++) {
                int written = i;
                voter.propose(bytes("x"), WAIT).join();
                cluster.await("the write", () -> journal.texts().size() == written);
            }
            assertThat(counted.sent(Message.Records.class) - before).isBetween(20L, 30L);
            cluster.await(
                    "the log",
                    () -> node.status().durableZxid().equals(voter.status().committedZxid()));
        }
    }

    @Test
    void observerAcceptsTheClustersLargestPayloadBeforeItHasCopiedTheState() {
        byte[] large = new byte[2 << 20];
        cluster.start(1, builder -> builder.dynamicMembership().payloadBytesMax(large.length));
        cluster.leader();
        cluster.network.delay(Duration.ofMillis(50));

        try (ZabNode node = observer(new Journal()).outstandingMax(10, 1 << 20).start()) {
            assertThat(node.propose(large, WAIT)).succeedsWithin(WAIT);
        }
    }

    @Test
    void observerChoosesAnotherIdIfItsFirstIsInUse() {
        startVoter();
        List<ZabNode> rivals = new ArrayList<>();
        Transport colliding = new Transport() {
            @Override
            public Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> peers, LinkListener listener) {
                throw new AssertionError("opened at level 1");
            }

            @Override
            public Endpoint open(
                    Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> peers, LinkListener listener, int level) {
                if (rivals.isEmpty()) {
                    rivals.add(observer(new Journal())
                            .id(hello.get().peer().value())
                            .start());
                    rivals.get(0).propose(bytes("rival"), WAIT).join();
                }
                return cluster.network.transport().open(hello, peers, listener, level);
            }

            @Override
            public void close() {}
        };
        Journal journal = new Journal();
        try (ZabNode node = observer(journal).transport(colliding).start();
                ZabNode rival = rivals.get(0)) {
            node.propose(bytes("own"), WAIT).join();
            assertThat(node.status().id()).isNotEqualTo(rival.status().id());
            assertThat(journal.texts()).containsExactly("rival", "own");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void scratchFileHasNoNameAndLastsUntilItsLastHandleIsClosed() throws IOException {
        try (ScratchDisk disk = new ScratchDisk(directory)) {
            try (DiskFile writer = disk.open("new", true)) {
                writer.write(0, ByteBuffer.wrap(new byte[] {7}));
                writer.setSize(3);
            }
            disk.open("replaced", true).close();
            disk.rename("new", "replaced");
            assertThat(directory).isEmptyDirectory();
            try (DiskFile reader = disk.open("replaced", false)) {
                disk.delete("replaced");
                ByteBuffer content = ByteBuffer.allocate(3);
                assertThat(reader.read(0, content)).isEqualTo(3);
                assertThat(content.array()).containsExactly(7, 0, 0);
            }
            assertThat(openScratchFiles()).isZero();
        }
    }

    @Test
    void unusableScratchDirectoryIsReportedWithAdvice() {
        Path missing = directory.resolve("missing");
        assertThatThrownBy(observer(new Journal()).scratchDir(missing)::start)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll(missing.toString(), "writable volume");
    }

    @Test
    void observerOfAReinstalledVoterStopsAndThenJoinsTheNewCluster() {
        startVoter();
        try (ZabNode old = observer(new Journal()).timeouts(Timeouts.fast()).start()) {
            old.propose(bytes("old"), WAIT).join();
            cluster.close(1);
            cluster.start(1, builder -> builder.dynamicMembership().storage(Storage.inMemory()));
            cluster.await("a failed liveness check", () -> !old.health().live().ok());
            assertThat(old.status().failure()).hasMessageContaining("its cluster was replaced");
            cluster.leader();
        }
        Journal journal = new Journal();
        try (ZabNode restarted = observer(journal).start()) {
            restarted.propose(bytes("new"), WAIT).join();
            assertThat(journal.texts()).containsExactly("new");
        }
    }

    @Test
    void voterCannotRunOnScratchSpace() {
        ZabNodeBuilder voter = ZabNode.builder()
                .id(1)
                .peers("1=memory-1:1")
                .scratchDir(directory)
                .transport(cluster.network.transport())
                .stateMachine(new Journal());
        assertThatThrownBy(voter::start).hasMessageContaining("dataDir(...) is missing");
    }

    private long openScratchFiles() {
        return Stream.of(new File("/proc/self/fd").listFiles())
                .filter(this::isScratch)
                .count();
    }

    private boolean isScratch(File descriptor) {
        try {
            return Files.readSymbolicLink(descriptor.toPath())
                    .toString()
                    .contains(directory.getFileName() + "/zab-scratch-");
        } catch (IOException _) {
            return false;
        }
    }
}
