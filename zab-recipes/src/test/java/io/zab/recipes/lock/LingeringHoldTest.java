package io.zab.recipes.lock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.OutcomeUnknownException;
import io.zab.recipes.Hold;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.command.EndLingering;
import io.zab.recipes.internal.format.command.LockCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.UpgradeCommand;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 2 holds a lock for an HTTP client with a ttl of 20 s, and writes its marker as the lock routes do. */
class LingeringHoldTest {
    private static final String MARKER = ".locks/a";
    private static final Duration PAST_EXPIRY = ScriptedCluster.LEASE.multipliedBy(2);

    private ScriptedCluster cluster = new ScriptedCluster();

    private FencedLock lock() {
        return cluster.zab(3).lock("a");
    }

    private FencedLock operator(boolean client) {
        return client ? cluster.connect(3, "any").zab.lock("a") : lock();
    }

    private Hold holdWithMarker(String ttl) {
        Hold hold = cluster.await(cluster.zab(2).lock("a").acquire());
        cluster.await(cluster.zab(2)
                .config()
                .txn()
                .ifHeld(hold)
                .put(MARKER, ttl.getBytes(UTF_8))
                .commit());
        return hold;
    }

    private Hold abandonedHold() {
        Hold hold = holdWithMarker("20000");
        cluster.await(hold.release());
        return hold;
    }

    private void assertGrantedAfterTheTtlAndAQuarter(CompletableFuture<Hold> waiter) {
        cluster.advance(Duration.ofSeconds(25));
        assertThat(waiter).isNotDone();
        cluster.advance(Duration.ofSeconds(3));
        assertThat(waiter).isCompleted();
    }

    private void assertGrantedAtOnce(CompletableFuture<Hold> waiter) {
        assertThat(cluster.advanceUntil(waiter)).isLessThan(Duration.ofSeconds(1));
        assertThat(waiter).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waiterGetsTheLockOnlyAfterTheClientOfAClosedServerMustHaveStopped(boolean client) {
        Hold hold = holdWithMarker("20000");
        var waiter = operator(client).acquire();
        cluster.run();

        cluster.await(hold.release());

        assertGrantedAfterTheTtlAndAQuarter(waiter);
    }

    @Test
    void waiterGetsTheLockOnlyAfterTheClientOfAKilledServerMustHaveStopped() {
        holdWithMarker("20000");
        var waiter = lock().acquire();

        cluster.node(2).connected = false;
        cluster.advance(Duration.ofSeconds(27));
        assertThat(waiter).isNotDone();
        cluster.advance(PAST_EXPIRY);
        assertThat(waiter).isCompleted();
    }

    @Test
    void lingeringHoldIsListedAndFailsAnAttempt() {
        Hold hold = abandonedHold();

        assertThat(cluster.await(lock().tryAcquire(Duration.ZERO))).isEmpty();
        assertThat(cluster.await(lock().holders()))
                .containsExactly(new Holder(cluster.peer(2), hold.token(), 1, true, false));
    }

    @Test
    void lingeringHoldKeepsItsName() {
        abandonedHold();

        assertThatThrownBy(() -> cluster.await(cluster.zab(3).semaphore("a", 2).acquire(1)))
                .hasCauseInstanceOf(NameConflictException.class);
    }

    @Test
    void lingeringHoldSurvivesASnapshot() throws Exception {
        abandonedHold();
        cluster.restart(3);
        cluster.node(3).catchUpBySnapshot();

        assertGrantedAfterTheTtlAndAQuarter(lock().acquire());
        assertThat(cluster.node(3).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }

    @ParameterizedTest
    @CsvSource({"8, false", "9, false", "9, true", "10, false", "10, true"})
    void forcedReleaseDoesNotChangeHowLongAHoldLingers(int version, boolean client) {
        cluster = ScriptedCluster.withRulesOf(version);
        FencedLock operator = operator(client);
        Hold hold = abandonedHold();
        var waiter = lock().acquire();
        cluster.advance(Duration.ofSeconds(10));

        assertThat(cluster.await(operator.forceRelease(hold.token() - 1))).isFalse();
        assertThat(cluster.await(operator.forceRelease(hold.token()))).isTrue();

        cluster.advance(Duration.ofSeconds(15));
        assertThat(waiter).isNotDone();
        cluster.advance(Duration.ofSeconds(3));
        assertThat(waiter).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 10})
    void firstForcedReleaseAfterTheServerWasKilledDoesNotFreeTheLock(int version) {
        cluster = ScriptedCluster.withRulesOf(version);
        Hold hold = holdWithMarker("60000");
        cluster.node(2).connected = false;
        cluster.advance(PAST_EXPIRY);

        assertThat(cluster.await(lock().forceRelease(hold.token()))).isTrue();

        assertThat(cluster.await(lock().tryAcquire(Duration.ZERO))).isEmpty();
    }

    /** A client of 0.18.0 sends this record without a read. */
    @ParameterizedTest
    @CsvSource({"9, true", "10, false"})
    void revocationInTheLogFreesALingeringHoldOnlyBeforeVersion10(int version, boolean frees) {
        cluster = ScriptedCluster.withRulesOf(version);
        var revoke = new LockCommand.Revoke(Kind.LOCK, "a", abandonedHold().token());

        assertThat(cluster.await(cluster.zab(3).process().submit(null, revoke, Boolean.class::cast)))
                .isTrue();

        assertThat(cluster.await(lock().holders())).hasSize(frees ? 0 : 1);
    }

    @ParameterizedTest
    @CsvSource({"8, false", "9, false", "9, true", "10, false", "10, true"})
    void releaseNowFreesTheLockOfALingeringHold(int version, boolean client) {
        cluster = ScriptedCluster.withRulesOf(version);
        FencedLock operator = operator(client);
        Hold hold = abandonedHold();
        var waiter = lock().acquire();

        assertThat(cluster.await(operator.forceReleaseNow(hold.token() - 1))).isFalse();
        assertThat(waiter).isNotDone();
        assertThat(cluster.await(operator.forceReleaseNow(hold.token()))).isTrue();

        assertGrantedAtOnce(waiter);
        assertThat(cluster.await(cluster.zab(3).config().get(MARKER))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"8, true", "9, false", "9, true", "10, false", "10, true"})
    void releaseNowEndsACurrentHoldAndFreesItsLock(int version, boolean connected) {
        cluster = ScriptedCluster.withRulesOf(version);
        Hold hold = holdWithMarker("60000");
        var waiter = lock().acquire();
        var overlapped = waiter.thenApply(_ -> hold.isValid());
        cluster.node(2).connected = connected;

        assertThat(cluster.await(lock().forceReleaseNow(hold.token()))).isTrue();

        assertGrantedAtOnce(waiter);
        assertThat(cluster.await(overlapped)).isFalse();
    }

    @Test
    void releaseNowThatEndsOnlyTheHoldDoesNotReportThatNothingWasApplied() {
        Hold hold = holdWithMarker("60000");
        var released = lock().forceReleaseNow(hold.token());
        cluster.run();

        cluster.node(3).rejections = 1;
        hold.close();

        assertThatThrownBy(() -> cluster.await(released))
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("has ended, but the lock may still be taken");
        assertThat(cluster.await(lock().forceReleaseNow(hold.token()))).isTrue();
        assertThat(cluster.await(lock().holders())).isEmpty();
    }

    @Test
    void lateRecordThatFreesAnEarlierHoldSparesTheNextOne() {
        Hold earlier = abandonedHold();
        cluster.await(lock().forceReleaseNow(earlier.token()));
        Hold next = abandonedHold();
        var late = new EndLingering("a", earlier.token());

        assertThat(cluster.await(cluster.zab(3).process().submit(null, late, Boolean.class::cast)))
                .isFalse();

        assertThat(cluster.await(lock().holders())).extracting(Holder::token).containsExactly(next.token());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releaseNowFreesTheLockIfTheUpgradeOvertakesIt(boolean client) {
        cluster = ScriptedCluster.withRulesOf(9);
        FencedLock operator = operator(client);
        Hold hold = abandonedHold();
        cluster.node(3).stalled = true;
        var released = operator.forceReleaseNow(hold.token());
        cluster.run();

        cluster.completeUpgrade();
        cluster.node(3).completeReads();
        cluster.run();
        assertThat(Records.decode(cluster.records().getLast())).isNotInstanceOf(UpgradeCommand.class);
        cluster.node(3).stalled = false;

        assertThat(cluster.await(released)).isTrue();
        assertThat(cluster.await(lock().holders())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void holdThatIsReleasedByForceLingers(boolean connected) {
        Hold hold = holdWithMarker("20000");
        var waiter = lock().acquire();
        cluster.node(2).connected = connected;

        assertThat(cluster.await(lock().forceRelease(hold.token()))).isTrue();

        assertThat(hold.isValid()).isFalse();
        assertThat(cluster.await(lock().holders())).extracting(Holder::token).containsExactly(hold.token());
        assertGrantedAfterTheTtlAndAQuarter(waiter);
    }

    @ParameterizedTest
    @CsvSource({"9, false", "9, true", "10, false", "10, true"})
    void secondForcedReleaseKeepsTheLockTaken(int version, boolean client) {
        cluster = ScriptedCluster.withRulesOf(version);
        FencedLock operator = operator(client);
        Hold hold = holdWithMarker("20000");
        var waiter = lock().acquire();

        assertThat(cluster.await(operator.forceRelease(hold.token()))).isTrue();
        assertThat(cluster.await(operator.forceRelease(hold.token()))).isTrue();

        assertGrantedAfterTheTtlAndAQuarter(waiter);
    }

    /** Such a record could be applied just after the hold has ended. */
    @Test
    void version9GetsNoSecondRevocationOfAHoldThatIsBeingReleased() {
        cluster = ScriptedCluster.withRulesOf(9);
        Hold hold = holdWithMarker("20000");
        var first = lock().forceRelease(hold.token());
        cluster.run();
        assertThat(first).isNotDone();

        assertThat(cluster.await(lock().forceRelease(hold.token()))).isTrue();

        assertThat(cluster.records().stream().map(Records::decode))
                .filteredOn(LockCommand.Revoke.class::isInstance)
                .hasSize(1);
    }

    @Test
    void forcedReleaseThatIsRepeatedBeforeTheHoldEndsLetsItLinger() {
        Hold hold = holdWithMarker("20000");
        var waiter = lock().acquire();

        var _ = cluster.zab(1).lock("a").forceRelease(hold.token());
        cluster.await(lock().forceRelease(hold.token()));

        assertGrantedAfterTheTtlAndAQuarter(waiter);
    }

    @Test
    void forcedReleaseOfAJavaHoldDelaysNoWaiter() {
        Hold hold = cluster.await(cluster.zab(2).lock("a").acquire());
        var waiter = lock().acquire();

        cluster.await(lock().forceRelease(hold.token()));

        assertGrantedAtOnce(waiter);
    }

    @Test
    void holdThatIsRevokedBeforeTheUpgradeAndEndsAfterItLingers() {
        cluster = ScriptedCluster.withRulesOf(8);
        Hold hold = holdWithMarker("20000");
        var waiter = lock().acquire();
        var released = lock().forceRelease(hold.token());
        cluster.run();

        cluster.completeUpgrade();
        cluster.await(released);

        assertGrantedAfterTheTtlAndAQuarter(waiter);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void version8GrantsAtOnceAfterAForcedRelease(boolean connected) {
        cluster = ScriptedCluster.withRulesOf(8);
        Hold hold = holdWithMarker("20000");
        var waiter = lock().acquire();
        cluster.node(2).connected = connected;

        cluster.await(lock().forceRelease(hold.token()));

        assertGrantedAtOnce(waiter);
        assertThat(cluster.await(cluster.zab(3).config().get(MARKER))).isEmpty();
    }

    @Test
    void orderlyReleaseDelaysNoWaiter() {
        Hold hold = holdWithMarker("20000");
        var waiter = lock().acquire();

        cluster.await(cluster.zab(2).config().txn().ifHeld(hold).delete(MARKER).commit());
        assertThat(waiter).isNotDone();
        hold.close();

        assertGrantedAtOnce(waiter);
    }

    @Test
    void keyThatNoServerHasWrittenDelaysNoWaiter() {
        holdWithMarker("text").close();

        assertGrantedAtOnce(lock().acquire());
    }

    @Test
    void markerThatIsOverwrittenWithOtherDataFreesTheLock() {
        abandonedHold();
        var waiter = lock().acquire();

        cluster.await(cluster.zab(1).config().put(MARKER, "text".getBytes(UTF_8)));

        assertGrantedAtOnce(waiter);
    }

    @Test
    void version7GrantsAtOnceAndItsLeftoverMarkerDelaysNoLaterHold() {
        cluster = ScriptedCluster.withRulesOf(7);
        abandonedHold();
        var first = lock().acquire();
        assertGrantedAtOnce(first);

        cluster.completeUpgrade();
        cluster.advance(Duration.ofSeconds(2));
        first.join().close();

        assertGrantedAtOnce(lock().acquire());
    }

    @Test
    void holdFromBeforeTheUpgradeLingers() {
        cluster = ScriptedCluster.withRulesOf(7);
        Hold hold = holdWithMarker("20000");
        cluster.completeUpgrade();
        cluster.advance(Duration.ofSeconds(2));

        cluster.await(hold.release());

        assertGrantedAfterTheTtlAndAQuarter(lock().acquire());
    }
}
