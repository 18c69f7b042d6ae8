package io.zab.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.testkit.sim.Fault;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class SimulationLoggingTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab");
    private final Logger recovery = (Logger) LoggerFactory.getLogger("io.zab.storage.Recovery");
    private final Level configuredRecoveryLevel = recovery.getLevel();
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();

    private static class Stateless implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    @BeforeEach
    void captureEverything() {
        events.start();
        logger.addAppender(events);
        logger.setAdditive(false);
        logger.setLevel(Level.TRACE);
        recovery.setLevel(null);
    }

    @AfterEach
    void restoreLogger() {
        logger.setLevel(null);
        recovery.setLevel(configuredRecoveryLevel);
        logger.setAdditive(true);
        logger.detachAppender(events);
    }

    @Test
    void simulationLogsOnlyAtTraceLevelAndRealNodesStillWarn(@TempDir Path directory) throws IOException {
        Simulation.builder()
                .peers(3)
                .steps(1500)
                .faults(Fault.KILL, Fault.DAMAGE)
                .stateMachine(Stateless::new)
                .requests(_ -> new byte[1])
                .build()
                .run(3);

        assertThat(events.list).extracting(ILoggingEvent::getLevel).containsOnly(Level.TRACE);
        assertThat(events.list).anyMatch(event -> event.getFormattedMessage().contains("quarantine/"));

        startAndClose(directory);
        Files.writeString(directory.resolve("identity"), "corrupt");
        startAndClose(directory);

        assertThat(events.list)
                .anyMatch(event -> event.getLevel().equals(Level.WARN)
                        && event.getLoggerName().equals("io.zab.storage.Recovery")
                        && event.getFormattedMessage().contains(directory.toString()));
    }

    private static void startAndClose(Path directory) {
        ZabNode.builder()
                .id(1)
                .peers("1=a:1")
                .dataDir(directory)
                .transport(new InMemoryNetwork().transport(1))
                .stateMachine(new Stateless())
                .start()
                .close();
    }
}
