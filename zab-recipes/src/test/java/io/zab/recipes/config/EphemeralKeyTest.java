package io.zab.recipes.config;

import static io.zab.recipes.config.Values.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.recipes.Hold;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.ScriptedCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ephemeral keys, registrations and guarded writes under scripted faults. Node 2 owns them and node 1 watches. */
class EphemeralKeyTest {
    private static final Duration PAST_EXPIRY = ScriptedCluster.LEASE.multipliedBy(2);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ConfigStore owner = cluster.zab(2).config();
    private final ConfigStore other = cluster.zab(1).config();
    private final RecordingWatcher watcher = new RecordingWatcher();

    @BeforeEach
    void watchEverything() {
        other.watch("", 0, watcher);
    }

    private Registration register(ConfigStore store, String key, String value) {
        Registration registration = store.register(key, bytes(value));
        cluster.await(registration.registered());
        return registration;
    }

    private void loseSession() {
        cluster.node(2).connected = false;
        cluster.advance(PAST_EXPIRY);
        cluster.node(2).connected = true;
        cluster.advance(PAST_EXPIRY);
    }

    @Test
    void endOfASessionDeletesItsKeysInOneRevisionAlsoOnARestoredNode() throws Exception {
        cluster.await(
                owner.txn().putEphemeral("b", bytes("1")).put("c", bytes("2")).commit());
        cluster.await(owner.txn().putEphemeral("a", bytes("3")).commit());
        assertThat(cluster.await(other.list("", "", 9)))
                .extracting(Entry::isEphemeral)
                .containsExactly(true, true, false);
        cluster.restart(3);
        cluster.node(3).catchUpBySnapshot();

        loseSession();

        assertThat(watcher.calls).containsExactly("b:->1 c:->2", "a:->3", "a:3>- b:1>-");
        assertThat(cluster.node(3).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }

    @Test
    void keyBelongsToTheSessionThatWroteItLast() {
        cluster.await(owner.txn()
                .putEphemeral("moved", bytes("1"))
                .putEphemeral("kept", bytes("1"))
                .commit());
        cluster.await(other.txn().putEphemeral("moved", bytes("2")).commit());
        cluster.await(owner.put("kept", bytes("2")));

        loseSession();

        assertThat(watcher.copy).containsOnlyKeys("kept", "moved");
    }

    @Test
    void ephemeralWriteOfAnEndedSessionIsRefused() {
        cluster.await(owner.txn().putEphemeral("a", bytes("1")).commit());
        cluster.node(2).connected = false;
        CompletableFuture<TxnResult> late =
                owner.txn().putEphemeral("b", bytes("2")).put("c", bytes("3")).commit();

        loseSession();

        assertThatThrownBy(late::join).hasCauseInstanceOf(SessionLostException.class);
        assertThat(watcher.calls).containsExactly("a:->1", "a:1>-");
    }

    @Test
    void guardedWriteThatArrivesAfterTheLockMovedChangesNothing() {
        Hold hold = cluster.await(cluster.zab(2).lock("guard").acquire());
        cluster.node(2).connected = false;
        CompletableFuture<TxnResult> guarded =
                owner.txn().ifHeld(hold).put("a", bytes("1")).commit();
        CompletableFuture<Long> plain = owner.put("b", bytes("2"));

        cluster.await(cluster.zab(3).lock("guard").acquire());
        cluster.node(2).connected = true;

        assertThat(cluster.await(guarded).succeeded()).isFalse();
        assertThat(cluster.await(plain)).isPositive();
        assertThat(watcher.calls).containsExactly("b:->2");
    }

    @Test
    void registrationIsWrittenAgainInEachNewSession() {
        register(owner, "a", "1");

        loseSession();
        loseSession();

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>-", "a:->1", "a:1>-", "a:->1");
    }

    @Test
    void registrationOfARestartedProcessOutlivesTheOldSession() {
        register(owner, "a", "old");
        cluster.restart(2);

        register(cluster.zab(2).config(), "a", "new");
        cluster.advance(PAST_EXPIRY);

        assertThat(watcher.calls).containsExactly("a:->old", "a:old>new");
    }

    @Test
    void rejectedRegistrationIsRetried() {
        register(owner, "a", "1");
        cluster.node(2).rejections = 2;

        Registration registration = owner.register("b", bytes("2"));

        assertThat(cluster.advanceUntil(registration.registered())).isEqualTo(Duration.ofSeconds(2));
        assertThat(watcher.calls).containsExactly("a:->1", "b:->2");
    }

    @Test
    void pendingRetryDoesNotRepeatTheWriteOfANewSession() {
        register(owner, "a", "1");
        cluster.node(2).connected = false;
        Registration registration = owner.register("b", bytes("2"));
        cluster.advance(PAST_EXPIRY);

        cluster.node(2).connected = true;
        cluster.await(registration.registered());
        cluster.advance(PAST_EXPIRY);

        assertThat(cluster.await(other.history("b"))).hasSize(1);
    }

    @Test
    void closedRegistrationIsDeletedAndNotWrittenAgain() {
        Registration registration = register(owner, "a", "1");
        cluster.node(2).rejections = 1;

        registration.close();
        registration.close();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(watcher.copy).isEmpty();
        loseSession();

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>-");
    }

    @Test
    void registrationClosedBeforeItsWriteCompletesLeavesNoKey() {
        Registration withoutSession = owner.register("a", bytes("1"));
        withoutSession.close();
        cluster.run();
        Registration proposed = owner.register("b", bytes("2"));
        proposed.close();
        cluster.run();

        assertThat(withoutSession.registered()).isCancelled();
        assertThat(cluster.await(proposed.registered())).isPositive();
        assertThat(watcher.calls).containsExactly("b:->2", "b:2>-");
    }

    @Test
    void closedRegistrationIsCancelledIfItsWriteFails() {
        register(owner, "a", "1");
        cluster.node(2).connected = false;
        Registration registration = owner.register("b", bytes("2"));

        registration.close();
        cluster.advanceUntil(registration.registered());

        assertThat(registration.registered()).isCancelled();
    }

    @Test
    void closeKeepsAKeyThatAnotherNodeHasReplaced() {
        Registration replaced = register(owner, "a", "1");
        register(other, "a", "2");

        replaced.close();
        cluster.run();

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>2");
    }

    @Test
    void closeKeepsAKeyThatANewerRegistrationOfTheSameNodeHasReplaced() {
        Registration replaced = register(owner, "a", "1");
        register(owner, "a", "2");

        replaced.close();
        cluster.run();

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>2");
    }

    @Test
    void retriedCloseDoesNotDeleteALaterRegistration() {
        Registration closed = register(owner, "a", "1");
        cluster.node(2).rejections = 1;

        closed.close();
        register(owner, "a", "2");
        cluster.advance(Duration.ofSeconds(1));

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>2");
    }

    @Test
    void closingTheSecondRegistrationOfAKeyRestoresTheFirst() {
        register(owner, "a", "1");
        register(owner, "a", "2").close();
        cluster.run();
        assertThat(watcher.calls).endsWith("a:2>-", "a:->1");
    }

    @Test
    void openRegistrationReturnsEachTimeItsKeyIsAbsent() {
        Registration running = register(owner, "a", "1");

        register(other, "a", "2").close();
        cluster.run();
        cluster.await(other.delete("a"));
        cluster.run();
        assertThat(watcher.calls).containsExactly("a:->1", "a:1>2", "a:2>-", "a:->1", "a:1>-", "a:->1");

        running.close();
        cluster.advance(PAST_EXPIRY);
        assertThat(watcher.copy).isEmpty();
    }

    @Test
    void openRegistrationReturnsAfterTheOtherOwnerHasDied() {
        register(cluster.zab(3).config(), "a", "1");
        register(owner, "a", "2");

        cluster.node(2).connected = false;
        cluster.advance(PAST_EXPIRY);

        assertThat(watcher.calls).endsWith("a:2>-", "a:->1");
    }

    @Test
    void openRegistrationReturnsIfASnapshotHasDroppedItsKey() throws Exception {
        register(owner, "a", "1");
        cluster.node(2).stalled = true;
        cluster.await(other.delete("a"));

        cluster.node(2).catchUpBySnapshot();
        cluster.advance(Duration.ofSeconds(1));

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>-", "a:->1");
    }

    @Test
    void twoLiveOwnersDoNotOverwriteEachOther() {
        register(owner, "a", "1");
        register(other, "a", "2");
        cluster.await(other.delete("a"));
        cluster.run();
        int records = cluster.logSize();

        cluster.advance(PAST_EXPIRY);

        assertThat(watcher.calls).hasSize(4);
        assertThat(cluster.logSize()).isEqualTo(records);
    }

    @Test
    void returningRegistrationDoesNotOverwriteALaterWrite() {
        register(owner, "a", "1");

        var _ = other.delete("a");
        cluster.await(other.put("a", bytes("2")));
        cluster.advance(PAST_EXPIRY);

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>-", "a:->2", "a:2>2");
    }

    private ConfigStore ownerOn(boolean client) {
        return client ? cluster.connect(2, "any").zab.config() : owner;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keyThatAnotherProcessHasEditedEndsWithItsRegistration(boolean client) {
        Registration registration = register(ownerOn(client), "a", "1");

        cluster.await(other.put("a", bytes("2")));
        cluster.advance(Duration.ofSeconds(1));
        assertThat(cluster.await(other.get("a")).orElseThrow().isEphemeral()).isTrue();
        cluster.await(other.delete("a"));
        cluster.advance(Duration.ofSeconds(1));
        registration.close();
        cluster.advance(Duration.ofSeconds(1));

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>2", "a:2>2", "a:2>-", "a:->2", "a:2>-");
    }

    @Test
    void rollbackByAnotherProcessEndsWithTheSessionAndReturnsInTheNext() {
        Registration registration = register(owner, "a", "1");
        long second = cluster.await(registration.update(bytes("2")));

        cluster.await(other.rollback("a", cluster.await(registration.registered()), second));
        cluster.run();
        loseSession();

        assertThat(watcher.calls).endsWith("a:2>1", "a:1>1", "a:1>-", "a:->1");
    }

    @Test
    void editThatArrivesInASnapshotBecomesEphemeral() throws Exception {
        register(owner, "a", "1");
        cluster.node(2).stalled = true;
        cluster.await(other.put("a", bytes("2")));

        cluster.node(2).catchUpBySnapshot();
        cluster.advance(Duration.ofSeconds(1));

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>2", "a:2>2");
    }

    @Test
    void rejectedRewriteOfAnEditDoesNotOverwriteTheNextEdit() {
        register(owner, "a", "1");
        cluster.node(2).rejections = 1;

        var _ = other.put("a", bytes("2"));
        cluster.await(other.put("a", bytes("3")));
        cluster.advance(PAST_EXPIRY);

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>2", "a:2>3", "a:3>3");
    }

    @Test
    void rewriteOfAnEditLeavesAKeyThatAnotherSessionHasTaken() {
        register(owner, "a", "1");
        cluster.await(other.txn().putEphemeral("b", bytes("0")).commit());

        var _ = other.put("a", bytes("2"));
        cluster.await(other.txn().putEphemeral("a", bytes("3")).commit());
        cluster.advance(PAST_EXPIRY);

        assertThat(watcher.calls).endsWith("a:1>2", "a:2>3");
    }

    @Test
    void newRegistrationReplacesAnEarlierPermanentValue() {
        register(owner, "b", "0");

        var _ = other.put("a", bytes("1"));
        register(owner, "a", "2");
        loseSession();

        assertThat(watcher.calls).filteredOn(call -> call.startsWith("a")).endsWith("a:->2");
    }

    @Test
    void writesOfTheRegisteringProcessKeepTheKeyEphemeral() {
        Registration registration = register(owner, "a", "1");

        long revision = cluster.await(owner.put("a", bytes("2")));
        cluster.await(owner.compareAndSet("a", revision, bytes("3")));
        cluster.await(owner.txn().put("a", bytes("4")).put("b", bytes("4")).commit());
        assertThat(cluster.await(owner.compareAndSet("a", revision, bytes("5"))))
                .isFalse();
        assertThat(cluster.await(other.history("a"))).hasSize(4).allMatch(Entry::isEphemeral);
        loseSession();
        assertThat(watcher.calls).endsWith("a:4>-", "a:->4");

        var _ = owner.put("a", bytes("6"));
        registration.close();
        cluster.run();
        assertThat(watcher.copy).containsOnlyKeys("b");
    }

    @Test
    void rollbackOfAnOwnRegisteredKeyIsRefused() {
        long revision = cluster.await(register(owner, "a", "1").registered());

        assertThatThrownBy(() -> cluster.await(owner.rollback("a", revision, revision)))
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("Registration.update");
    }

    @Test
    void putAfterTheCloseOfARegistrationIsPermanent() {
        register(owner, "a", "1").close();
        cluster.await(owner.put("a", bytes("2")));

        loseSession();

        assertThat(watcher.calls).endsWith("a:->2");
    }

    @Test
    void updatedValueIsEphemeralAndReturnsInTheNextSession() {
        Registration registration = register(owner, "a", "1");

        long revision = cluster.await(registration.update(bytes("2")));
        assertThat(cluster.await(other.get("a")).orElseThrow().revision()).isEqualTo(revision);
        loseSession();
        registration.close();
        cluster.run();

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>2", "a:2>-", "a:->2", "a:2>-");
        assertThatThrownBy(registration.update(bytes("3"))::join).hasCauseInstanceOf(NotAppliedException.class);
    }

    @Test
    void updateInAnOutageFailsAtItsDeadlineAndIsWrittenLater() {
        Registration registration = register(owner, "a", "1");
        cluster.node(2).connected = false;

        assertThatThrownBy(() -> cluster.await(registration.update(bytes("2"))))
                .hasCauseInstanceOf(OutcomeUnknownException.class);
        loseSession();

        assertThat(watcher.calls).endsWith("a:->2");
    }

    @Test
    void lastOfSeveralUpdatesAndPutsStaysRegistered() {
        Registration registration = owner.register("a", bytes("1"));
        var _ = registration.update(bytes("2"));
        var _ = owner.put("a", bytes("3"));
        cluster.await(registration.update(bytes("4")));

        loseSession();

        assertThat(watcher.calls).endsWith("a:4>-", "a:->4");
    }

    @Test
    void updateBeyondThePayloadLimitKeepsTheEarlierValue() {
        Registration registration = register(owner, "a", "1");

        assertThatThrownBy(registration.update(new byte[1 << 20])::join).hasMessageContaining("limit");
        loseSession();

        assertThat(watcher.calls).containsExactly("a:->1", "a:1>-", "a:->1");
    }
}
