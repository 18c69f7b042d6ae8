package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.Codec;
import io.zab.MetricsListener;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** An application's text may look like zab's own, and is still reported as it was written. */
@Timeout(60)
class UsersTextTest {
    private static final String TEXT = "order id(42) has no dataDir in the constructor of cluster(eu)";

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab.ZabNode");
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    @TempDir
    Path directory;

    private static final class Stateless implements TypedStateMachine<Long, Long> {
        @Override
        public Long apply(Long command, Transaction transaction) {
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private static final class Unreadable implements Codec<Long> {
        @Override
        public void write(Long value, DataOutput out) throws IOException {
            out.writeLong(value);
        }

        @Override
        public Long read(DataInput in) throws IOException {
            long value = in.readLong();
            if (Thread.currentThread().getName().endsWith("-apply")) {
                throw new IOException(TEXT);
            }
            return value;
        }
    }

    @BeforeEach
    void captureLog() {
        appender.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(appender);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(appender);
        logger.setLevel(null);
    }

    private static Properties standalone(Path data) {
        Properties settings = new Properties();
        settings.put("zab.standalone", "true");
        settings.put("zab.data-dir", data);
        return settings;
    }

    private String stopReason(Codec<Long> codec) throws Exception {
        Mount<Long, Long, Stateless> mount = Mount.of(1, "orders", 1, codec, new Stateless());
        try (Zab zab = Zab.start(standalone(directory), builder -> builder.mount(mount))) {
            zab.node().awaitMountsActive(Duration.ofSeconds(30));
            var _ = mount.propose(1L);
            return lineWith("order ");
        }
    }

    private String lineWith(String text) throws InterruptedException {
        String line = lines.take();
        while (!line.contains(text)) {
            line = lines.take();
        }
        return line;
    }

    @Test
    void warningQuotesAListenersException() throws Exception {
        try (Zab zab = Zab.start(standalone(directory))) {
            zab.node().addMetricsListener(new MetricsListener() {
                @Override
                public void onFsync(long nanos) {
                    throw new IllegalStateException(TEXT);
                }
            });
            zab.counter("orders").addAndGet(1).get();

            assertThat(lineWith("order ")).contains(TEXT);
        }
    }

    @Test
    void wordsOfACodecsExceptionDoNotChooseTheAdvice() throws Exception {
        assertThat(stopReason(new Unreadable()))
                .contains("a release whose codec")
                .doesNotContain("Move the check");
    }

    @Test
    void failedStartQuotesThePathOfTheDataDirectory() {
        Path data = directory.resolve("orders id(42)");
        Zab.standalone(data).close();
        Properties settings = standalone(data);
        settings.put("zab.cluster", "other");

        assertThatThrownBy(() -> Zab.start(settings).close())
                .hasMessageContainingAll(data.toString(), "set zab.cluster=default");
    }

    @Test
    void failedStartQuotesItsCause() throws Exception {
        Path file = Files.createFile(directory.resolve("orders id(42)"));

        assertThatThrownBy(() -> Zab.start(standalone(file.resolve("data"))).close())
                .hasMessageNotContaining("zab.id");
    }
}
