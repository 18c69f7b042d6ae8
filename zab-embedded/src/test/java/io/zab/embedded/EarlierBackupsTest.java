package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.Peers;
import io.zab.StartException;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Timeout(120)
@Tag("integration")
class EarlierBackupsTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir
    Path root;

    private Path backUp(String cluster) throws IOException {
        Path folder = root.resolve("backups").resolve(cluster + "-" + UUID.randomUUID());
        Files.createFile(
                Files.createDirectories(folder.resolve("node-3")).resolve("00000001-20300101T000000Z-3.backup"));
        return folder;
    }

    /** Runs a cluster of one voter until it has written a backup, and returns the cluster's folder. */
    private Path runAndBackUp(String peers) throws Exception {
        try (Zab earlier = voter(1, peers, "earlier")) {
            earlier.counter("orders").addAndGet(7).get();
            Path folder = root.resolve("backups/shop-" + earlier.node().admin().clusterId());
            await(() -> Stream.ofNullable(folder.resolve("node-1").toFile().list())
                    .flatMap(Stream::of)
                    .anyMatch(name -> name.endsWith(".backup")));
            return folder;
        }
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + WAIT.toNanos() / 3;
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime()).as("the time left").isPositive();
            LockSupport.parkNanos(5_000_000);
        }
    }

    private static void awaitReason(Zab zab, String text) {
        await(() -> {
            assertThat(zab.node().admin().clusterId()).isNull();
            return String.valueOf(zab.node().status().notReadyReason()).contains(text);
        });
    }

    private Properties settings(String data) {
        Properties settings = new Properties();
        settings.put("zab.cluster", "shop");
        settings.put("zab.data-dir", root.resolve(data));
        settings.put("zab.backup.dir", root.resolve("backups"));
        return settings;
    }

    private Zab standalone(String data) {
        Properties settings = settings(data);
        settings.put("zab.standalone", "true");
        return Zab.start(settings);
    }

    private Zab voter(int id, String peers, String data) {
        Properties settings = settings(data);
        settings.put("zab.id", id);
        settings.put("zab.peers", peers);
        settings.put("zab.tls.enabled", "false");
        settings.put("zab.bootstrap-wait", "0s");
        return Zab.start(settings);
    }

    private static String peers(int count) {
        return FreePorts.addresses(count).values().stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    @Test
    void emptyVoterCreatesNoClusterAtAnyStartUntilTheBackupsAreMovedAway() throws Exception {
        String peers = peers(1);
        Path folder = runAndBackUp(peers);
        for (int start = 1; start <= 2; start++) {
            try (Zab empty = voter(1, peers, "data")) {
                awaitReason(empty, folder.toString());
                assertThat(empty.node().status().notReadyReason())
                        .contains("To start afresh", "its own zab.cluster")
                        .doesNotContain("join-only");
            }
        }

        Files.move(folder, root.resolve("archive"));
        try (Zab fresh = voter(1, peers, "data")) {
            assertThat(fresh.counter("orders").addAndGet(1).get()).isEqualTo(1);
        }
    }

    @Test
    void waitingVoterWarnsWithTheReasonAndTheRemedy() throws Exception {
        String peers = peers(3);
        Path folder = runAndBackUp(peers.substring(0, peers.indexOf(',')));
        BlockingQueue<ILoggingEvent> events = new LinkedBlockingQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains(folder.toString())) {
                    events.add(event);
                }
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger(Zab.class);
        logger.setLevel(Level.WARN);
        logger.addAppender(appender);
        try (Zab empty = voter(1, peers, "data")) {
            ILoggingEvent event = events.poll(20, TimeUnit.SECONDS);

            assertThat(event).isNotNull();
            assertThat(event.getLevel()).isEqualTo(Level.WARN);
            assertThat(event.getFormattedMessage()).contains("holds backups", "To start afresh", "its own zab.cluster");
            assertThat(empty.node().admin().clusterId()).isNull();
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(null);
        }
        assertThat(events).isEmpty();
    }

    @Test
    void emptyVoterJoinsItsRunningCluster() throws Exception {
        String peers = peers(3);
        try (Zab first = voter(1, peers, "1");
                Zab second = voter(2, peers, "2")) {
            try (Zab third = voter(3, peers, "3")) {
                third.node().awaitReady(WAIT);
            }
            second.counter("orders").addAndGet(7).get();
            Files.writeString(
                    backUp("shop").resolve("node-3/.peers"),
                    Peers.parse(peers).get(0).hostAndPort());

            try (Zab replaced = voter(3, peers, "new")) {
                replaced.node().awaitReady(WAIT);
                assertThat(replaced.counter("orders").addAndGet(1).get()).isEqualTo(8);
                assertThat(replaced.node().admin().clusterId())
                        .isEqualTo(first.node().admin().clusterId());
            }
        }
    }

    @Test
    void secondServiceFormsBesideTheBackupsOfOtherAddresses() throws Exception {
        String[] addresses = peers(2).split(",", -1);
        runAndBackUp(addresses[0]);

        try (Zab second = voter(2, addresses[1], "data")) {
            assertThat(second.counter("orders").addAndGet(1).get()).isEqualTo(1);
        }
    }

    @Test
    void backupsWithoutAddressesHoldNoVoterBack() throws Exception {
        backUp("shop");

        try (Zab second = voter(1, peers(1), "data")) {
            assertThat(second.counter("orders").addAndGet(1).get()).isEqualTo(1);
        }
    }

    @Test
    void restartRecordsTheAddressesOfBackupsThatLackThem() throws Exception {
        String peers = peers(1);
        Path folder = runAndBackUp(peers);
        Path record = folder.resolve("node-1/.peers");
        Files.delete(record);
        try (Zab upgraded = voter(1, peers, "earlier")) {
            upgraded.node().awaitReady(WAIT);
            await(() -> record.toFile().length() > 0);
        }

        try (Zab empty = voter(1, peers, "data")) {
            awaitReason(empty, folder.toString());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "backups",
                "backups/shop-7eeb6423-690c-4b44-a0a5-562767513281",
                "backups/shop-7eeb6423-690c-4b44-a0a5-562767513281/node-1"
            })
    @DisabledOnOs(OS.WINDOWS)
    void emptyVoterWaitsWhileAFolderCannotBeReadAndThenForms(String folder) throws Exception {
        Path loop = root.resolve(folder);
        Files.createDirectories(loop.getParent());
        Files.createSymbolicLink(loop, loop);

        try (Zab empty = voter(1, peers(1), "data")) {
            awaitReason(empty, "symbolic link");
            Files.delete(loop);

            assertThat(empty.counter("orders").addAndGet(1).get()).isEqualTo(1);
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void standaloneNodeWithDataStartsBesideAnUnreadableDirectory() throws Exception {
        standalone("data").close();
        Path backups = root.resolve("backups");
        if (Files.exists(backups)) {
            Files.move(backups, root.resolve("archive"));
        }
        Files.createSymbolicLink(backups, backups);

        try (Zab restarted = standalone("data")) {
            assertThat(restarted.counter("orders").addAndGet(1).get()).isEqualTo(1);
        }
    }

    @Test
    void fileInPlaceOfTheDirectoryMeansNoBackups() throws Exception {
        Files.createFile(root.resolve("backups"));

        try (Zab fresh = voter(1, peers(1), "data")) {
            assertThat(fresh.counter("orders").addAndGet(1).get()).isEqualTo(1);
        }
    }

    @Test
    void standaloneNodeStartsWithItsDataButNotWithout() throws Exception {
        standalone("data").close();
        backUp("shop");

        assertThatThrownBy(() -> standalone("empty"))
                .isInstanceOf(StartException.class)
                .message()
                .containsSubsequence("holds backups", "zab.cluster", "To start afresh");
        assertThat(root.resolve("empty")).doesNotExist();
        standalone("data").close();
    }

    @Test
    void backupsOfOtherNamesAndEmptyFoldersPreventNothing() throws Exception {
        backUp("shop-2");
        backUp("my-shop");
        Files.createDirectories(root.resolve("backups/shop-" + UUID.randomUUID() + "/node-1"));

        try (Zab fresh = standalone("data")) {
            assertThat(fresh.counter("orders").addAndGet(1).get()).isEqualTo(1);
        }
    }
}
