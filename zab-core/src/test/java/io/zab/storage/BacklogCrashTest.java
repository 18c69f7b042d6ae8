package io.zab.storage;

import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Message;
import io.zab.message.PeerEntry;
import io.zab.message.ReadResult;
import io.zab.message.StoreOp;
import io.zab.protocol.OnePeer;
import io.zab.runtime.log.LogThread;
import io.zab.runtime.log.LogThreads;
import io.zab.runtime.log.LogWork;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.NodeLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the log thread on a backlog that needs three fsyncs, and passes its reports to the peer that queued it. */
@Tag("integration")
class BacklogCrashTest {
    private record Outcome(List<Batch> history, Zxid reported) {}

    @Test
    void powerLossAroundEachFsyncKeepsWhatWasReportedAsDurable() throws IOException {
        CrashingDisk whole = new CrashingDisk();
        write(whole, () -> whole.crashAt(Integer.MAX_VALUE));
        List<String> operations = whole.operations();
        TreeSet<Zxid> reports = new TreeSet<>();
        for (int i = 1; i < operations.size(); i++) {
            if (operations.get(i).startsWith("sync log")
                    || operations.get(i - 1).startsWith("sync log")) {
                CrashingDisk disk = new CrashingDisk();
                int crashAt = i + 1;
                Outcome outcome = write(disk, () -> disk.crashAt(crashAt));
                assertRecovers(disk.afterPowerLoss(new Random(i)), outcome);
                reports.add(outcome.reported);
            }
        }
        assertThat(reports).contains(z(2, 1), z(2, 5), z(2, 9));
    }

    @Test
    void failedSecondFsyncLeavesOnlyTheFirstGroupReported() throws IOException {
        CrashingDisk disk = new CrashingDisk();

        Outcome outcome = write(disk, () -> disk.failSync(2));

        assertThat(outcome.reported).isEqualTo(z(2, 5));
        assertRecovers(disk.afterPowerLoss(new Random(1)), outcome);
    }

    private static void assertRecovers(CrashingDisk disk, Outcome outcome) throws IOException {
        try (DiskStore store = Histories.reopen(disk, 64 << 20)) {
            List<Zxid> found =
                    Histories.all(store, Zxid.NONE).stream().map(Batch::last).toList();
            assertThat(found).contains(outcome.reported);
            assertThat(outcome.history).extracting(Batch::last).containsSequence(found);
        }
    }

    private static Outcome write(CrashingDisk disk, Runnable injectFault) throws IOException {
        OnePeer leader = new OnePeer(3, 3, OnePeer.formed(3, 3, OnePeer.promise(1, 3), "1:5"));
        leader.established(OnePeer.range("1:5"), 1, 2);
        List<Batch> first = List.of(Histories.epoch(Zxid.NONE, 1), Histories.batch(z(1, 0), 5, 1));
        leader.answer(new ReadResult.Batches(first)).appliedUpTo("2:0", null).round(1);
        leader.durable().receive(1, new Message.Ack(1, 2, z(2, 1))).round(1);
        leader.appliedUpTo("2:1", new PeerEntry(PeerId.of(3), z(2, 1), OnePeer.boot(3), 0));
        DiskStore store = Histories.open(disk, 64 << 20);
        Histories.promise(store, 1);
        Histories.append(store, first.toArray(Batch[]::new));
        for (StoreOp op : leader.ops) {
            store.perform(op);
        }
        store.sync();
        store.prove();
        List<Batch> history = new ArrayList<>(Histories.all(store, Zxid.NONE));

        Mailbox<Input> reports = new Mailbox<>();
        LogThread log = LogThreads.of(store, reports, (_, _, _) -> {}, new NodeLog("test", Histories.PEER));
        for (int i = 0; i < 9; i++) {
            leader.ops.clear();
            leader.propose("x".repeat(900_000));
            var append = (StoreOp.Append) leader.round(1).ops.get(0);
            history.add(append.batch());
            log.enqueue(List.of(new LogWork.Perform(leader.asked(), append)));
        }
        log.close();
        injectFault.run();
        log.run();

        reports.poll().forEach(report -> report.deliverTo(leader.peer));
        return new Outcome(history, leader.peer.status().durable());
    }
}
