package io.zab.runtime.log;

import static io.zab.runtime.Schedules.awaitRest;
import static io.zab.runtime.Schedules.require;
import static io.zab.runtime.Schedules.start;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.BatchBuilder;
import io.zab.message.RecordKind;
import io.zab.message.StoreOp;
import io.zab.runtime.FakeStore;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.NodeLog;
import java.nio.ByteBuffer;
import java.util.List;

/** Checks the log thread's delayed appends under Fray. The calling thread runs the protocol's rounds. */
public final class LogThreadSchedules {
    private static final long DELAY = 10;

    private final FakeStore store = new FakeStore();
    private final LogThread log = LogThreads.of(
            store, new Mailbox<>(), (_, what, _) -> require(false, what), new NodeLog("test", PeerId.of(1)));

    public void delayedAppendsAreSyncedWhenDueAndAtTheClose() throws InterruptedException {
        Thread thread = start(log);
        log.enqueue(append(1), 0, 0);
        log.enqueue(append(2), DELAY, 0);
        log.enqueue(List.of(), DELAY, DELAY);
        awaitRest();
        require(syncedAppends() == 2, "the log thread sleeps after the delay: " + store.calls);

        log.enqueue(append(3), DELAY, DELAY);
        log.enqueue(List.of(), 0, DELAY);
        awaitRest();
        require(syncedAppends() == 3, "the log thread sleeps although the peer needs an append: " + store.calls);

        log.enqueue(append(4), DELAY, DELAY);
        log.close();
        awaitRest();
        require(!thread.isAlive(), "the log thread sleeps after the close");
        require(syncedAppends() == 4, "the close has dropped an append: " + store.calls);
    }

    private static List<LogWork> append(long number) {
        var batch = new BatchBuilder(Zxid.of(1, number - 1), Zxid.of(1, number), 0, 0)
                .add(RecordKind.TRANSACTION, ByteBuffer.allocate(1))
                .build();
        return List.of(new LogWork.Perform(number, new StoreOp.Append(batch)));
    }

    private long syncedAppends() {
        return store.calls.stream()
                .limit(store.calls.lastIndexOf("sync") + 1)
                .filter(call -> call.startsWith("perform"))
                .count();
    }
}
