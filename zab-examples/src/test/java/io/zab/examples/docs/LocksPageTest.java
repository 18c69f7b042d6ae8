package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.config.Setting;
import io.zab.recipes.config.TextCodecs;
import io.zab.recipes.election.Candidacy;
import io.zab.recipes.election.Leader;
import io.zab.recipes.election.LeaderInfo;
import io.zab.recipes.election.LeaderWatch;
import io.zab.recipes.lock.FencedLock;
import io.zab.recipes.lock.FencedSemaphore;
import io.zab.recipes.lock.Holder;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the examples in the pages on locks, elections and sessions. */
@Timeout(120)
@ZabCluster(nodes = 1, factory = "withOptions")
class LocksPageTest {
    private final FencedLedger ledger = new FencedLedger();
    private final BlockingQueue<Long> reminders = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> addresses = new LinkedBlockingQueue<>();

    static Coordination withOptions(ZabNodeBuilder builder) {
        Coordination zab = Coordination.create(
                CoordinationOptions.defaults().lease(Duration.ofSeconds(10)).releaseOnDisconnect(true));
        builder.mount(zab.mount());
        return zab;
    }

    @Test
    void locksAndSemaphoresProtectTheLedger(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        lock(zab);
        tryLock(zab);
        shared(zab);
        assertThat(ledger.entries()).containsExactly("invoice 17", "report", "export");
        assertThatThrownBy(() -> ledger.write("from an earlier holder", 1)).hasMessageContaining("another holder");
    }

    private void lock(Coordination zab) throws InterruptedException {
        try (Hold hold = zab.lock("billing").acquireBlocking()) {
            ledger.write("invoice 17", hold.token());
        }
    }

    private void tryLock(Coordination zab) throws Exception {
        Optional<Hold> granted = zab.lock("billing").tryAcquireBlocking(Duration.ofSeconds(30));
        if (granted.isPresent()) {
            try (Hold hold = granted.get()) {
                writeReport(hold);
            }
        }
    }

    private void writeReport(Hold hold) {
        ledger.write("report", hold.token());
    }

    private void shared(Coordination zab) throws InterruptedException {
        try (Hold reading = zab.readWriteLock("catalogue").read().acquireBlocking();
                Hold slots = zab.semaphore("exports", 10).acquireBlocking(3)) { // 3 of 10 permits
            export(reading, slots);
        }
    }

    private void export(Hold reading, Hold slots) {
        assertThat(reading.isValid()).isTrue();
        ledger.write("export", slots.token());
    }

    @Test
    void semaphoreTakesAnotherNumberOfPermitsOnlyWhenItIsIdle(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        Hold first = zab.semaphore("exports", 10).acquireBlocking(1);
        assertThatThrownBy(() -> zab.semaphore("exports", 20).acquireBlocking(1))
                .isInstanceOf(NameConflictException.class);

        first.release().get();

        assertThat(zab.semaphore("exports", 20).acquireBlocking(20).isValid()).isTrue();
    }

    @Test
    void shareOfASemaphoreFollowsASetting(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);

        Setting<Integer> limit = zab.config().setting("export-limit", TextCodecs.integers(), 10);
        FencedSemaphore exports = zab.semaphore("export-shares", 1_000_000);
        try (Hold slot = exports.acquireBlocking(1_000_000 / limit.get())) { // exact for limits from 1 to 1,000
            ledger.write("export", slot.token());
        }

        for (int i = 0; i < limit.get(); i++) {
            exports.acquireBlocking(1_000_000 / limit.get());
        }
        assertThat(exports.tryAcquire(1_000_000 / limit.get(), Duration.ZERO).get())
                .isEmpty();
    }

    @Test
    void electedNodeRunsTheTask(TestCluster<Coordination> cluster) throws Exception {
        try (var _ = elect(cluster.get(1))) {
            long token = reminders.take();
            assertThat(cluster.get(1).election("mailer").leader().get()).hasValue(new Leader(PeerId.of(1), token));
        }
    }

    private Candidacy elect(Coordination zab) {
        Candidacy mailer = zab.election("mailer").run(hold -> {
            while (hold.isValid()) {
                sendReminders(hold.token());
                Thread.sleep(60_000); // interrupted when the leadership ends
            }
        });
        return mailer;
    }

    private void sendReminders(long token) {
        reminders.add(token);
    }

    @Test
    void listenerLearnsTheLeadersAddress(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        Candidacy primary = zab.election("primary").withPayload("10.0.0.7:8080").run(hold -> serve(hold));
        LeaderWatch watch = zab.election("primary").watch(leader -> route(leader.map(LeaderInfo::payload)));
        assertThat(addresses.take()).isEqualTo("10.0.0.7:8080");

        long token = reminders.take();
        assertThat(zab.election("primary").forceRelease(token).get()).isTrue();
        assertThat(reminders.take()).as("the interrupted task leads again").isGreaterThan(token);
        watch.close();
        primary.close();
    }

    private void serve(Hold hold) throws InterruptedException {
        reminders.add(hold.token());
        new CountDownLatch(1).await();
    }

    private void route(Optional<String> address) {
        address.ifPresent(addresses::add);
    }

    @Test
    void forcedReleaseAdmitsTheNextHolder(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        Hold stuck = zab.lock("billing").acquireBlocking();
        for (Holder holder : zab.lock("billing").holders().get()) {
            zab.lock("billing").forceRelease(holder.token()).get();
        }
        assertThat(stuck.isValid()).isFalse();

        FencedLock billing = zab.lock("billing").withMaxHoldTime(Duration.ofMinutes(5));
        try (Hold hold = billing.acquireBlocking()) {
            ledger.write("invoice 18", hold.token());
        }
        assertThat(ledger.entries()).containsExactly("invoice 18");
    }
}
