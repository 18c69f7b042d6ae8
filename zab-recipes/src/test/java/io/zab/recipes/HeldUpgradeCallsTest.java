package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.DeadlinePassedException;
import io.zab.NotAppliedException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.VersionGate;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that need a version which waits for an operator. */
class HeldUpgradeCallsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private ScriptedCluster cluster;

    private static WorkQueue<String> mail(Engine zab) {
        return zab.queue("mail", Codec.strings(), QueueOptions.defaults());
    }

    private void holdAt(int version) {
        cluster = ScriptedCluster.atVersion(version);
        cluster.hold = "the version is held back. Run \"zab finish-upgrade\"";
    }

    private void assertRefusedAtOnce(CompletableFuture<?> call) {
        assertThat(cluster.advanceUntil(call)).isLessThan(Duration.ofSeconds(1));
        assertThatThrownBy(call::join)
                .cause()
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("zab finish-upgrade");
    }

    @Test
    void nodeRefusesCallsOfTheHeldVersionAtOnceAndServesTheOthers() {
        holdAt(1);
        Engine zab = cluster.zab(2);

        assertRefusedAtOnce(zab.election("chief").withPayload("address").campaign());
        assertRefusedAtOnce(zab.job("report", Schedule.every(Duration.ofHours(1)), JobOptions.defaults())
                .pause());
        assertRefusedAtOnce(mail(zab).cancel(1));
        assertRefusedAtOnce(mail(zab).offer("hello"));
        assertRefusedAtOnce(mail(zab).take(HOUR, HOUR));
        assertThat(cluster.await(zab.lock("lock").acquire()).isValid()).isTrue();

        cluster.completeUpgrade();
        assertThat(cluster.await(zab.election("chief").withPayload("address").campaign())
                        .isValid())
                .isTrue();
    }

    @Test
    void clusterThatIsHeldAtThePreviousReleaseServesItsQueues() {
        holdAt(VersionGate.PREVIOUS_RELEASE);
        WorkQueue<String> mail = mail(cluster.zab(2));

        cluster.await(mail.offer("hello"));

        assertThat(cluster.await(mail.take(HOUR, HOUR))).isPresent();
    }

    @Test
    void callsOnOlderDataWaitForTheActivationWhileALockPassesThem() {
        cluster = ScriptedCluster.atVersion(VersionGate.PREVIOUS_RELEASE - 1);
        Engine zab = cluster.zab(2);
        var cancelled = mail(zab).take(HOUR, HOUR);
        var taken = mail(zab).take(HOUR, HOUR);
        var offered = mail(zab).offer("hello");
        assertThat(cluster.await(zab.lock("lock").acquire()).isValid()).isTrue();
        assertThat(List.of(cancelled, taken, offered)).noneMatch(CompletableFuture::isDone);
        cancelled.cancel(false);

        cluster.completeUpgrade();

        assertThat(cluster.await(taken).orElseThrow().id()).isEqualTo(cluster.await(offered));
    }

    @Test
    void takeOnOlderDataNamesTheMissingUpgradeAtItsDeadline() {
        cluster = ScriptedCluster.atVersion(VersionGate.PREVIOUS_RELEASE - 1);

        assertThatThrownBy(() -> cluster.await(mail(cluster.zab(2)).take(HOUR, HOUR)))
                .hasCauseInstanceOf(DeadlinePassedException.class)
                .hasMessageContaining("needs a finished upgrade");
    }

    @Test
    void nodeThatStillReplaysAnOldVersionRefusesNothingAndKeepsTheOrderOfItsCalls() {
        holdAt(2);
        cluster.node(2).caughtUp = false;
        Engine zab = cluster.zab(2);

        var offered = mail(zab).offer("hello");
        var put = zab.config().put("key", new byte[1]).thenApply(_ -> offered.isDone());

        assertThat(cluster.await(put)).isTrue();
        assertThat(offered).isCompleted();
    }

    @Test
    void callsThatAClientMakesBeforeItAttachesWaitInOrderForTheirVersion() {
        cluster = ScriptedCluster.atVersion(3);
        Engine zab = cluster.connect(2, "any").zab;
        var cancelled = mail(zab).cancelByKey("key");
        var put = zab.config().put("key", new byte[1]);

        cluster.activate(4);
        cluster.advance(Duration.ofSeconds(3));
        assertThat(cluster.await(zab.config().get("key"))).isEmpty();
        cluster.completeUpgrade();

        assertThat(cluster.await(cancelled)).isFalse();
        cluster.await(put);
    }

    @Test
    void clientRefusesEveryCallAtOnceUntilTheUpgradeIsFinished() {
        holdAt(3);
        Engine zab = cluster.connect(2, "any").zab;

        assertRefusedAtOnce(zab.config().put("key", new byte[1]));
        assertRefusedAtOnce(zab.config().get("key"));
        assertRefusedAtOnce(zab.lock("lock").acquire());
        assertRefusedAtOnce(
                zab.queue("mail", Codec.strings(), QueueOptions.defaults()).offer("hello"));

        cluster.completeUpgrade();
        assertThat(cluster.await(zab.config().get("key"))).isEmpty();
        assertThat(cluster.await(zab.lock("lock").acquire()).isValid()).isTrue();
    }

    private static CompletableFuture<Void> gatedCall(Engine zab) {
        CompletableFuture<Void> call = new CompletableFuture<>();
        zab.process()
                .runLocked(() -> zab.process().gate().whenOpen(failure -> {
                    var _ = failure == null ? call.complete(null) : call.completeExceptionally(failure);
                }));
        return call;
    }

    @Test
    void clientRefusesCallsOfTheHeldVersionAtOnceAndServesTheOthers() {
        cluster = ScriptedCluster.atVersion(4);
        Engine zab = cluster.connect(2, "any").zab;
        CompletableFuture<Void> waiting = gatedCall(zab);
        cluster.advance(Duration.ofSeconds(1));
        assertThat(waiting).isNotDone();

        cluster.hold = "the version is held back. Run \"zab finish-upgrade\"";
        assertRefusedAtOnce(waiting);
        assertRefusedAtOnce(gatedCall(cluster.connect(3, "any").zab));
        assertThat(cluster.await(zab.lock("lock").acquire()).isValid()).isTrue();
        cluster.completeUpgrade();
        assertThat(gatedCall(zab)).isCompleted();
    }

    @Test
    void clientRecognisesAHeldUpgradeWhateverTheServersText() {
        cluster = ScriptedCluster.atVersion(3);
        cluster.hold = "an operator must act";
        var call = cluster.connect(2, "any").zab.config().get("key");
        assertThat(cluster.advanceUntil(call)).isLessThan(Duration.ofSeconds(2));
        assertThatThrownBy(call::join).hasMessageContaining("an operator must act");
    }

    @Test
    @Timeout(60)
    void lockViewOfAClientWaitsUntilTheUpgradeIsFinished() throws Exception {
        holdAt(3);
        Engine zab = cluster.connect(2, "any").zab;
        Lock lock = zab.lock("lock").asLock();
        FutureTask<Boolean> timed = new FutureTask<>(() -> lock.tryLock(1, TimeUnit.DAYS));
        FutureTask<Boolean> patient = new FutureTask<>(zab.lock("other").asLock()::lock, true);

        for (FutureTask<Boolean> call : List.of(timed, patient)) {
            Thread caller = new Thread(call);
            caller.setDaemon(true);
            caller.start();
            advanceUntil(zab, () -> call.isDone() || isPausing(caller));
        }
        synchronized (zab.process()) {
            cluster.completeUpgrade();
        }
        advanceUntil(zab, () -> timed.isDone() && patient.isDone());

        assertThat(timed.get()).isTrue();
        assertThat(patient.get()).isTrue();
    }

    private static boolean isPausing(Thread caller) {
        return Stream.of(caller.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("pause"));
    }

    /** The client's monitor keeps the callers' threads out of the scripted cluster while it runs. */
    private void advanceUntil(Engine client, BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            synchronized (client.process()) {
                cluster.advance(Duration.ofMillis(10));
            }
        }
    }
}
