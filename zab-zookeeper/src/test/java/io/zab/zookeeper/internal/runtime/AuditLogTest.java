package io.zab.zookeeper.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.Storage;
import io.zab.concurrent.LogQueue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Tag("integration")
@Timeout(120)
class AuditLogTest {
    private final Logger log = (Logger) LoggerFactory.getLogger("io.zab.audit.zookeeper");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @AfterEach
    void restoreLog() {
        log.detachAndStopAllAppenders();
        log.setLevel(null);
        log.setAdditive(true);
    }

    private static SingleNode start(Storage storage) throws Exception {
        return SingleNode.start(SingleNode.builder("audit", storage), settings -> settings.auditLog(true));
    }

    @Test
    void blockedAppenderDelaysNoWriteAndALargeCommandLosesNoLine() throws Exception {
        var unblocked = new CompletableFuture<Boolean>();
        var blocking = new ListAppender<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains("operation=create")) {
                    unblocked.join();
                    super.append(event);
                }
            }
        };
        blocking.start();
        log.setLevel(Level.INFO);
        log.setAdditive(false);
        log.addAppender(blocking);
        List<Op> creates = IntStream.range(0, 10_000)
                .mapToObj(i -> Op.create("/" + i, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                .toList();
        try (SingleNode single = start(Storage.inMemory());
                RealClient client = new RealClient(single.address())) {
            try {
                client.zk.multi(creates);
                client.create("/later", CreateMode.PERSISTENT);
            } finally {
                unblocked.complete(true);
            }
            LogQueue.SHARED.flush(Duration.ofMinutes(1));
        }

        assertThat(blocking.list).hasSize(creates.size() + 1);
    }

    @Test
    void eachWriteIsOneLineThatARestartDoesNotRepeat() throws Exception {
        lines.start();
        log.setLevel(Level.INFO);
        log.addAppender(lines);
        Storage storage = Storage.inMemory();
        String session;
        try (SingleNode single = start(storage);
                RealClient client = new RealClient(single.address())) {
            session = "session=0x" + Long.toHexString(client.zk.getSessionId()) + "\t";
            client.zk.addAuthInfo("digest", "a\tb\n{}:secret".getBytes(StandardCharsets.UTF_8));
            String path = client.create("/e", CreateMode.EPHEMERAL_SEQUENTIAL);
            client.zk.multi(List.of(Op.check(path, 0), Op.setData(path, null, 0)));
            assertThatThrownBy(() -> client.zk.multi(List.of(Op.delete(path, -1), Op.check("/", 9))))
                    .isInstanceOf(KeeperException.class);
            assertThatThrownBy(() -> client.zk.delete("/absent", -1)).isInstanceOf(KeeperException.class);
            client.zk.setACL(path, new ArrayList<>(List.of(new ACL(3, new Id("digest", "bob:hash")))), -1);
        }
        start(storage).close();

        String server = "user=" + System.getProperty("user.name") + "\toperation=";
        String user = session + "user=127.0.0.1,a\\u0009b\\u000a{}\tip=127.0.0.1\toperation=";
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        server + "serverStart\tresult=success",
                        user + "create\tznode=/e0000000000\tznode_type=ephemeral_sequential\tresult=success",
                        user + "setData\tznode=/e0000000000\tresult=success",
                        user + "multiOperation\tresult=failure",
                        user + "delete\tznode=/absent\tresult=failure",
                        user + "setAcl\tznode=/e0000000000\tacl=digest:bob:x:rw\tresult=success",
                        session + server
                                + "ephemeralZNodeDeletionOnSessionCloseOrExpire\tznode=/e0000000000\tresult=success",
                        server + "serverStop\tresult=invoked",
                        server + "serverStart\tresult=success",
                        server + "serverStop\tresult=invoked");
    }
}
