package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.Codec;
import io.zab.MetricsListener;
import io.zab.Mount;
import io.zab.MountListener;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Listeners that the node calls on its own threads, and so without the callback executor. */
@Tag("integration")
@Timeout(120)
class BlockedListenersTest {
    private static final class Echo implements TypedStateMachine<String, String> {
        @Override
        public String apply(String command, Transaction transaction) {
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private final CompletableFuture<String> warning = new CompletableFuture<>();
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab.ZabNode");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains("callback blocked")) {
                warning.complete(event.getFormattedMessage());
            }
        }
    };

    private volatile String blocking = "";
    private TestCluster<Mount<String, String, Echo>> cluster;

    private final class Listener implements MountListener, MetricsListener {
        private boolean visit(String method) {
            return method.equals(blocking) && release.join();
        }

        @Override
        public boolean hasSessions() {
            return visit("hasSessions");
        }

        @Override
        public void onClosing() {
            visit("onClosing");
        }

        @Override
        public void onFsync(long nanos) {
            visit("onFsync");
        }
    }

    @BeforeEach
    void start() {
        appender.start();
        logger.addAppender(appender);
        cluster = TestCluster.start(1, builder -> {
            var mount = Mount.withListener(1, "echo", 1, Codec.strings(), new Echo(), new Listener());
            builder.mount(mount);
            return mount;
        });
        cluster.node(1).addMetricsListener(new Listener());
    }

    @AfterEach
    void close() {
        release.complete(true);
        logger.detachAppender(appender);
        cluster.close();
    }

    private void assertReported(String method, Runnable trigger) {
        blocking = method;
        new Thread(trigger).start();

        assertThat(warning).succeedsWithin(Duration.ofSeconds(20)).asString().contains("Listener." + method);
    }

    @Test
    void metricsListenerThatBlocksTheLogThreadIsReportedWithItsStack() {
        assertReported("onFsync", () -> cluster.get(1).propose("a").join());
    }

    @Test
    void mountListenerThatBlocksTheProtocolThreadIsReportedWithItsStack() {
        assertReported("hasSessions", () -> cluster.get(1).propose("a").join());
    }

    @Test
    void mountListenerThatBlocksTheCloseIsReportedWithItsStack() {
        assertReported("onClosing", cluster.node(1)::close);
    }
}
