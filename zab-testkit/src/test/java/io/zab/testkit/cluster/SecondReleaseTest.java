package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.Backups;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.StartException;
import io.zab.Storage;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNodeBuilder;
import io.zab.concurrent.LogQueue;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Rollouts of an application whose second release changes its commands without a new version. */
@Timeout(120)
class SecondReleaseTest {
    sealed interface First {
        @Tag(1)
        record Link(String parent, String child) implements First {}

        @Tag(9)
        record Ping() implements First {}
    }

    sealed interface Extended {
        @Tag(1)
        record Link(String parent, String child) implements Extended {}

        @Tag(2)
        record Clear() implements Extended {}

        @Tag(9)
        record Ping() implements Extended {}
    }

    sealed interface Renamed {
        @Tag(1)
        record Edge(String source, String target) implements Renamed {}

        @Tag(9)
        record Ping() implements Renamed {}
    }

    sealed interface Swapped {
        @Tag(1)
        record Link(String child, String parent) implements Swapped {}

        @Tag(9)
        record Ping() implements Swapped {}
    }

    sealed interface Superseded {
        @Tag(1)
        record OldLink(String parent, String child) implements Superseded {}

        @Tag(value = 2, since = 2)
        record Link(String parent, String child, long weight) implements Superseded {}

        @Tag(9)
        record Ping() implements Superseded {}
    }

    sealed interface Colored {
        enum Color {
            RED,
            GREY
        }

        @Tag(1)
        record Link(String parent, String child) implements Colored {}

        @Tag(3)
        record Paint(Color color) implements Colored {}

        @Tag(9)
        record Ping() implements Colored {}
    }

    /** Follows {@link Colored}. It reuses a name, adds a constant, and deletes a constant and a record that no log has. */
    sealed interface Recolored {
        enum Color {
            RED,
            BLUE
        }

        @Tag(1)
        record OldLink(String parent, String child) implements Recolored {}

        @Tag(value = 2, since = 2)
        record Link(String parent, String child, Color color) implements Recolored {}

        @Tag(3)
        record Paint(Color color) implements Recolored {}
    }

    private static final class Count implements TypedStateMachine<Object, Long> {
        private long commands;

        @Override
        public Long apply(Object command, Transaction transaction) {
            return ++commands;
        }

        @Override
        public Snapshot snapshot() {
            long view = commands;
            return out -> out.writeLong(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            commands = in.readLong();
        }
    }

    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab.ZabNode");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel() == Level.WARN) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    @TempDir
    private Path data;

    private Class<?> release = First.class;
    private TestCluster<Mount<Object, Long, Count>> cluster;

    @BeforeEach
    void startFirstRelease() {
        appender.start();
        logger.addAppender(appender);
        cluster = TestCluster.start(3, this::install);
        propose(1, new First.Link("a", "b")).join();
    }

    @AfterEach
    void close() {
        logger.detachAppender(appender);
        cluster.close();
    }

    private Mount<Object, Long, Count> install(int id, ZabNodeBuilder builder) {
        var mount = mountOf(release);
        builder.storage(Storage.directory(data.resolve(String.valueOf(id)))).mount(mount);
        return mount;
    }

    @SuppressWarnings("unchecked")
    private static Mount<Object, Long, Count> mountOf(Class<?> commands) {
        int version = commands == Superseded.class || commands == Recolored.class ? 2 : 1;
        return Mount.of(1, "graph", version, (Codec<Object>) Codec.records(commands), new Count());
    }

    private void deploy(Class<?> commands, int id) {
        release = commands;
        cluster.restart(id);
    }

    private CompletableFuture<Long> propose(int id, Object command) {
        return cluster.get(id).propose(command);
    }

    private static void assertRefused(CompletableFuture<Long> proposal) {
        assertThatThrownBy(proposal::join)
                .cause()
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContainingAll("peers [2, 3]", "\"graph\"", "Clear was added", "whichever made the change")
                .hasMessageNotContaining("Mark it with");
    }

    private List<String> logged() {
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        return warnings;
    }

    @Test
    void commandThatNoQuorumCanReadIsRefusedUntilTheNodesAreUpgraded() {
        deploy(Extended.class, 1);
        assertRefused(propose(1, new Extended.Clear()));
        assertThat(propose(1, new Extended.Link("b", "c")).join()).isEqualTo(2);

        cluster.stop(3);
        cluster.awaitLeader();
        assertRefused(propose(1, new Extended.Clear()));

        cluster.start(3);
        cluster.awaitReady(3);
        deploy(Extended.class, 2);
        cluster.awaitConverged();
        assertThat(propose(1, new Extended.Clear()).join()).isEqualTo(3);
        cluster.awaitConverged();
    }

    @Test
    void commandProposedBeforeTheNodeHasLinksIsRefused() {
        cluster.stop(1);
        cluster.isolate(1);
        release = Extended.class;
        cluster.start(1);
        CompletableFuture<Long> early = propose(1, new Extended.Clear());
        cluster.heal();

        assertRefused(early);
    }

    @Test
    void commandProposedWhileTheOldNodesAreDownPassesOnceTheyReturnUpgraded() {
        deploy(Extended.class, 1);
        cluster.awaitReady(1);
        assertRefused(propose(1, new Extended.Clear()));
        cluster.stop(2);
        cluster.stop(3);
        cluster.await(() -> cluster.node(1).status().role() == Role.LOOKING);

        CompletableFuture<Long> waiting = propose(1, new Extended.Clear());
        cluster.start(2);
        cluster.start(3);

        assertThat(waiting.join()).isEqualTo(2);
    }

    @Test
    void commandThatStopsOnlyAMinorityPassesWithAWarning() {
        deploy(Extended.class, 1);
        cluster.awaitReady(1);
        deploy(Extended.class, 2);
        cluster.awaitReady(2);
        if (cluster.awaitLeader() == 3) {
            cluster.node(3).transferLeadership().join();
        }
        cluster.awaitConverged();

        assertThat(propose(1, new Extended.Clear()).join()).isEqualTo(2);
        assertThat(logged()).anyMatch(line -> line.contains("peers [3] run a release that cannot read"));
    }

    @Test
    void swappedComponentsFailEachStartButARenameAnAdditionAndTheRollbackDoNot() throws IOException {
        for (Class<?> harmless : List.of(Renamed.class, Extended.class, First.class)) {
            deploy(harmless, 1);
        }

        cluster.stop(1);
        Map<Path, ByteBuffer> before = filesOf(1);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> deploy(Swapped.class, 1))
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll("would misread", "Link.parent moved", "layout-1");
        }
        assertThat(filesOf(1)).isEqualTo(before);

        deploy(First.class, 1);
        assertThat(propose(1, new First.Link("b", "c")).join()).isEqualTo(2);
        assertThat(logged()).noneMatch(line -> line.contains("misread"));
    }

    @Test
    void emptyNodeThatWouldMisreadTheLeadersLogStopsAndItsRollbackStarts() {
        release = Swapped.class;
        int observer = cluster.addObserver();

        assertThatThrownBy(() -> cluster.node(observer).awaitReady(Duration.ofSeconds(60)))
                .hasMessageContainingAll("would misread", "Link.parent moved");
        deploy(First.class, observer);
        assertThat(propose(observer, new First.Link("b", "c")).join()).isEqualTo(2);
    }

    @Test
    void correctReleaseThatReusesANameIsSilentAndSoIsItsRollback() {
        deploy(Superseded.class, 1);
        propose(1, new Superseded.OldLink("b", "c")).join();
        propose(2, new First.Link("c", "d")).join();
        deploy(First.class, 1);

        assertThat(logged()).noneMatch(line -> line.contains("misread"));
    }

    @Test
    void reusedNameBesideChangedConstantsBlocksNeitherTheLastOldNodeNorARollback() {
        cluster.ids().forEach(id -> deploy(Colored.class, id));
        deploy(Recolored.class, 1);
        deploy(Recolored.class, 2);
        cluster.awaitConverged();

        assertThat(propose(3, new Colored.Link("b", "c")).join()).isEqualTo(2);
        deploy(Colored.class, 2);
        assertThat(propose(2, new Colored.Link("c", "d")).join()).isEqualTo(3);
        assertThat(logged()).noneMatch(line -> line.contains("misread"));
    }

    @Test
    void commandThatAQuorumWouldMisreadIsRefusedUntilAQuorumHasTheRelease() throws IOException {
        deploy(Renamed.class, 1);
        propose(1, new Renamed.Edge("b", "c")).join();
        deploy(First.class, 1);
        assertThat(logged()).noneMatch(line -> line.contains("misread"));

        deployWithoutLayoutFile(Swapped.class, 1);
        assertThatThrownBy(propose(1, new Swapped.Link("d", "c"))::join)
                .cause()
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContainingAll("peers [2, 3]", "would misread", "Link.parent moved");
        assertThat(propose(1, new Swapped.Ping()).join()).isEqualTo(3);
        assertThat(propose(2, new First.Link("c", "d")).join()).isEqualTo(4);

        deployWithoutLayoutFile(Swapped.class, 2);
        cluster.awaitConverged();
        assertThat(propose(2, new Swapped.Link("e", "d")).join()).isEqualTo(5);
        assertThat(logged())
                .anyMatch(line -> line.contains("may misread the commands") && line.contains("Link.parent moved"));
    }

    @Test
    void salvageRefusesALogThatItWouldMisread() {
        cluster.stop(1);
        Path backup = data.resolve("salvaged");

        assertThatThrownBy(() -> Backups.salvage(data.resolve("1"), null, List.of(mountOf(Swapped.class)), backup))
                .hasMessageContainingAll("would misread", "Link.parent moved");
        assertThat(backup).doesNotExist();
        var _ = Backups.salvage(data.resolve("1"), null, List.of(mountOf(First.class)), backup);
        assertThat(backup).exists();
    }

    private Map<Path, ByteBuffer> filesOf(int id) throws IOException {
        Map<Path, ByteBuffer> contents = new HashMap<>();
        try (Stream<Path> files = Files.walk(data.resolve(String.valueOf(id)))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    private void deployWithoutLayoutFile(Class<?> commands, int id) throws IOException {
        cluster.stop(id);
        Files.delete(data.resolve(id + "/layout-1"));
        deploy(commands, id);
    }
}
