package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.NodeListener;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.concurrent.LogQueue;
import io.zab.recipes.Hold;
import io.zab.testkit.transport.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Nodes and clients keep working while their log is a full pipe. */
@Tag("integration")
@Timeout(180)
class UnreadLogTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab");
    private final List<String> written = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            beforeLine.run();
            written.add(event.getFormattedMessage());
        }
    };
    private volatile Runnable beforeLine = () -> {};
    private Pipe pipe;

    private static final class Broken implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            throw new AssertionError("a bug in apply");
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    @BeforeEach
    void listen() throws IOException {
        pipe = Pipe.open();
        appender.start();
        logger.setLevel(Level.DEBUG);
        logger.setAdditive(false);
        logger.addAppender(appender);
    }

    @AfterEach
    void close() throws Exception {
        beforeLine = () -> {};
        pipe.sink().close();
        pipe.source().close();
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
        logger.detachAppender(appender);
        logger.setAdditive(true);
        logger.setLevel(null);
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.add(resource);
        return resource;
    }

    private void stopReading() {
        beforeLine = () -> {
            try {
                while (true) {
                    pipe.sink().write(ByteBuffer.allocate(1 << 16));
                }
            } catch (IOException _) {
                // The test has ended.
            }
        };
    }

    @Test
    void survivorsElectALeaderAndTakeOverTheLock(@TempDir Path root) throws Exception {
        List<Integer> ports = FreePorts.ports(3);
        String peers = "1=127.0.0.1:%d,2=127.0.0.1:%d,3=127.0.0.1:%d".formatted(ports.toArray());
        List<Zab> nodes = new ArrayList<>();
        for (String id : List.of("1", "2", "3")) {
            var settings = new Properties();
            settings.putAll(Map.of(
                    "zab.id",
                    id,
                    "zab.peers",
                    peers,
                    "zab.data-dir",
                    root.resolve(id).toString(),
                    "zab.tls.enabled",
                    "false"));
            nodes.add(open(Zab.start(settings)));
        }
        for (Zab each : nodes) {
            each.node().awaitReady(LIMIT);
        }
        nodes.sort(Comparator.comparing(each -> each.node().status().role() != Role.LEADING));
        nodes.getFirst().lock("report").acquireBlocking();

        stopReading();
        Thread.ofPlatform().start(nodes.getFirst()::close);

        assertThat(nodes.getLast().lock("report").acquire()).succeedsWithin(LIMIT);
    }

    @Test
    void clientAndItsServerEndAHoldAndGrantTheNext() throws InterruptedException {
        Zab client = open(Zab.start(open(TestServer.start()).clientProperties("shop")));
        client.lock("report").acquireBlocking().close();

        stopReading();
        CompletableFuture<Hold> limited =
                client.lock("report").withMaxHoldTime(Duration.ofSeconds(3)).acquire();

        assertThat(limited.thenCompose(Hold::lost)).succeedsWithin(LIMIT);
        assertThat(client.lock("report").acquire()).succeedsWithin(LIMIT);
    }

    @Test
    void fatalErrorsLineOvertakesASlowLogsBacklogAndPrecedesTheListener() throws Exception {
        var seenByListener = new CompletableFuture<List<String>>();
        Zab zab = startBroken(() -> seenByListener.complete(List.copyOf(written)));
        beforeLine = () -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        for (int i = 0; i < 1000; i++) {
            LogQueue.SHARED.add(1, 0, () -> logger.info("backlog"));
        }

        var _ = zab.node().propose(new byte[1]);

        assertThat(seenByListener.get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .anyMatch(line -> line.contains("stopped, reason="));
    }

    @Test
    void fatalErrorIsReportedAlthoughItsLineCannotBeWritten() {
        var reported = new CompletableFuture<Boolean>();
        Zab zab = startBroken(() -> reported.complete(true));

        stopReading();
        var _ = zab.node().propose(new byte[1]);

        assertThat(reported).succeedsWithin(LIMIT);
    }

    private Zab startBroken(Runnable onFatalError) {
        return open(Zab.inMemory(node -> node.stateMachine(new Broken()).addListener(new NodeListener() {
            @Override
            public void onFatalError(Throwable cause) {
                onFatalError.run();
            }
        })));
    }
}
