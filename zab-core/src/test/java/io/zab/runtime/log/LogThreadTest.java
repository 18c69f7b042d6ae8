package io.zab.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.ReadOp;
import io.zab.message.RecordKind;
import io.zab.message.StoreOp;
import io.zab.runtime.FakeStore;
import io.zab.runtime.Takes;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.RuntimeMark;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Timeout(30)
class LogThreadTest {
    private final FakeStore store = new FakeStore();
    private final Mailbox<Input> protocol = new Mailbox<>();
    private final List<String> failures = new ArrayList<>();
    private final NodeLog nodeLog = new NodeLog("test", PeerId.of(1));
    private final LogThread log =
            LogThreads.of(store, protocol, (reason, what, _) -> failures.add(reason + ": " + what), nodeLog);

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab.ZabNode");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
        logger.setAdditive(false);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(lines);
        logger.setAdditive(true);
    }

    private List<String> errors() {
        return lines.list.stream()
                .filter(event -> event.getLevel() == Level.ERROR)
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    private static final StoreOp.Condemn CONDEMN = new StoreOp.Condemn("peer 1 was seen with a promise of epoch 7");

    private static LogWork markRolledBack(long number) {
        return new LogWork.Perform(number, CONDEMN);
    }

    private static LogWork perform(long number) {
        return new LogWork.Perform(number, new StoreOp.Truncate(Zxid.of(1, number), Zxid.NONE));
    }

    @Test
    void oneSyncCoversAllQueuedOperations() {
        log.enqueue(List.of(perform(1), perform(2)));
        log.enqueue(List.of(perform(3)));
        log.close();

        log.run();

        assertThat(store.calls).containsExactly("perform 1:1", "perform 1:2", "perform 1:3", "sync", "close");
        assertThat(protocol.poll()).as("one report for all").hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1000 1000 1000 1000, ppppsc", "1000 1000 1000 1000 1000 3000 1000, ppppsppspsc", "9000 1 9000, pspspsc"
    })
    void oneSyncCoversAtMostFourMebibytesOrOneBatch(String kibibytes, String initialsOfCalls) {
        long number = 0;
        for (String size : kibibytes.split(" ", -1)) {
            Batch batch = new BatchBuilder(Zxid.of(1, number), Zxid.of(1, number + 1), 0, 0)
                    .add(RecordKind.TRANSACTION, ByteBuffer.allocate(Integer.parseInt(size) << 10))
                    .build();
            log.enqueue(List.of(new LogWork.Perform(++number, new StoreOp.Append(batch))));
        }
        log.close();

        log.run();

        assertThat(store.calls.stream().map(call -> call.substring(0, 1)).collect(Collectors.joining()))
                .isEqualTo(initialsOfCalls);
        assertThat(protocol.poll()).as("one report for each sync").hasSize(Collections.frequency(store.calls, "sync"));
    }

    /** Otherwise the last group of an idle log would never be proven durable. */
    @Test
    void idleLogIsProvenDurablePeriodically() throws InterruptedException {
        Thread thread = new Thread(log, "log");
        thread.start();
        log.enqueue(List.of(perform(1)));

        int calls = 0;
        while (calls < 2) {
            calls = store.proven.take();
        }

        log.close();
        thread.join();
        assertThat(store.calls).containsExactly("perform 1:1", "sync", "close");
    }

    @Test
    void lostFilesAreLoggedAndDoNotStopNode() throws InterruptedException {
        store.lostFiles = List.of("meta", "log/a.log");
        Thread thread = new Thread(log, "log");
        thread.start();
        store.proven.take();
        log.close();
        thread.join();

        assertThat(failures).isEmpty();
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("meta, log/a.log", "write a backup");
    }

    @Test
    void lostLockStopsNodeBeforeItWrites() {
        store.lockLost = true;
        log.enqueue(List.of(perform(1)));

        log.run();

        assertThat(failures).singleElement().asString().contains("lost its directory lock", "opened by a test");
        assertThat(store.calls).containsExactly("close");
        assertThat(store.proven).isEmpty();
    }

    /** Stopping would destroy what may be the last copy of the data. */
    @Test
    void deletedDirectoryIsLoggedAndDoesNotStopNode() throws InterruptedException {
        store.deleted = true;
        Thread thread = new Thread(log, "log");
        thread.start();
        log.enqueue(List.of(perform(1)));
        for (int i = 0; i < 2; i++) {
            store.proven.take();
        }
        log.close();
        thread.join();

        assertThat(failures).isEmpty();
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("the data directory was deleted while this node was running");
    }

    @Test
    void failedProveStopsNode() {
        store.failAt = "prove";

        log.run();

        assertThat(failures).singleElement().asString().contains(Reason.STORAGE_FAILED.toString(), "thrown by a test");
    }

    @Test
    void readSeesEarlierOperationsBeforeSync() {
        log.enqueue(List.of(perform(1), new LogWork.Read(7, new ReadOp.OpenSnapshot()), perform(2)));
        log.close();

        log.run();

        assertThat(store.calls).containsExactly("perform 1:1", "read", "perform 1:2", "sync", "close");
        assertThat(protocol.poll()).as("the answer and the report").hasSize(2);
    }

    @Test
    void readsAloneCauseNoSync() {
        log.enqueue(List.of(new LogWork.Read(7, new ReadOp.OpenSnapshot())));
        log.close();

        log.run();

        assertThat(store.calls).containsExactly("read", "close");
    }

    @Test
    @Takes(RuntimeMark.LOG_FAILED)
    void failedSyncIsNeverRetriedOrReportedDurable() {
        store.failAt = "sync";
        log.enqueue(List.of(perform(1)));

        log.run();

        log.enqueue(List.of(perform(2)));
        assertThat(store.calls).containsExactly("perform 1:1", "sync", "close");
        assertThat(protocol.poll()).isEmpty();
        assertThat(failures)
                .hasSize(1)
                .first()
                .asString()
                .contains(Reason.STORAGE_FAILED + ": the data directory failed")
                .contains("thrown by a test");
    }

    // ---- Writing the rollback marker (rule B9). The node has already stopped because of the rollback.

    private void assertLogsAdvice() {
        assertThat(errors())
                .singleElement()
                .asString()
                .contains(
                        "rollback marker could not be written", "Delete the directory or move it away", CONDEMN.why());
    }

    @Test
    void logsAdviceIfRollbackMarkerWriteFails() {
        store.failAt = "perform " + CONDEMN;
        log.enqueue(List.of(perform(1), markRolledBack(2)));

        log.run();

        assertLogsAdvice();
        assertThat(lines.list)
                .filteredOn(event -> event.getLevel() == Level.ERROR)
                .first()
                .satisfies(event ->
                        assertThat(event.getThrowableProxy().getMessage()).isEqualTo("thrown by a test"));
    }

    @Test
    void logsAdviceIfOperationBeforeRollbackMarkerFails() {
        store.failAt = "perform 1:1";
        log.enqueue(List.of(perform(1)));
        log.enqueue(List.of(markRolledBack(2)));

        log.run();

        assertLogsAdvice();
    }

    @Test
    void logsAdviceIfLogFailedBeforeRollbackMarkerWasQueued() {
        store.failAt = "sync";
        log.enqueue(List.of(perform(1)));
        log.run();
        assertThat(errors()).isEmpty();

        log.enqueue(List.of(markRolledBack(2)));

        assertLogsAdvice();
    }

    @Test
    void logsNoAdviceIfRollbackMarkerWasWritten() {
        store.failAt = "sync";
        log.enqueue(List.of(markRolledBack(1)));

        log.run();

        assertThat(failures).hasSize(1);
        assertThat(errors()).isEmpty();
    }

    @Test
    void operationsAfterAFailureAreNotExecuted() {
        store.failAt = "perform 1:2";
        log.enqueue(List.of(perform(1), perform(2), perform(3)));

        log.run();

        assertThat(store.calls).containsExactly("perform 1:1", "perform 1:2", "close");
        assertThat(protocol.poll()).isEmpty();
        assertThat(failures).hasSize(1);
    }
}
