package io.zab.runtime.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.MountHost.Lane;
import io.zab.runtime.request.PendingProposal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DelayedProposalsTest {
    private long millis;
    private boolean saturated = true;
    private int counted;
    private final List<PendingProposal<?>> submitted = new ArrayList<>();
    private final List<PendingProposal<?>> atPeer = new ArrayList<>();
    private final List<PendingProposal<?>> unapplied = new ArrayList<>();
    private final ApplyCosts costs = new ApplyCosts();
    private boolean sessions;
    private long applyMicros;
    private int mount;
    private DelayedProposals delayed = withWindow(8);

    private DelayedProposals withWindow(int window) {
        return new DelayedProposals(
                Duration.ofSeconds(1),
                window,
                () -> saturated,
                () -> sessions,
                costs,
                () -> millis * 1_000_000,
                () -> counted++);
    }

    /** Makes this a node with sessions that has not overflowed. */
    private void applyEachIn(long micros) {
        saturated = false;
        sessions = true;
        applyMicros = micros;
    }

    private void submit(int count, Lane lane) {
        for (int i = 0; i < count; i++) {
            PendingProposal<?> proposal = PendingProposal.own(new byte[1], Duration.ofDays(1), Long.MAX_VALUE);
            proposal.useLane(lane);
            proposal.target(mount, 0);
            submitted.add(proposal);
            if (delayed.admit(proposal)) {
                pass(proposal);
            }
        }
    }

    private void pass(PendingProposal<?> proposal) {
        atPeer.add(proposal);
        unapplied.add(proposal);
    }

    private void apply(PendingProposal<?> proposal) {
        costs.onApplied(proposal.mount(), applyMicros * 1_000);
        proposal.decide(null);
    }

    private void completeAfter(long takesMillis) {
        millis += takesMillis;
        unapplied.forEach(this::apply);
        unapplied.clear();
        delayed.release(this::pass);
    }

    private void completeAll() {
        while (!unapplied.isEmpty()) {
            completeAfter(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20, 100, 300})
    void slowBatchPassesInOrderAndNeverQueuesMostOfALease(int commandMillis) {
        applyEachIn(commandMillis * 1_000L);
        submit(1_000, Lane.DEFAULT);

        while (!unapplied.isEmpty()) {
            boolean measured = atPeer.size() > 200;
            assertThat(unapplied.size() * commandMillis)
                    .isLessThanOrEqualTo(measured ? 300 : Math.max(1_000, 8 * commandMillis));
            millis += commandMillis;
            apply(unapplied.remove(0));
            delayed.release(this::pass);
        }
        assertThat(atPeer).isEqualTo(submitted);
    }

    @ParameterizedTest
    @CsvSource({"0, 6", "256, 3"})
    void fastNodeWithADistantLeaderPassesOnAFullBatchAfterAFewRoundTrips(int mountId, int trips) {
        applyEachIn(5);
        mount = mountId;
        submit(16_384, Lane.DEFAULT);
        for (int trip = 0; trip < trips; trip++) {
            completeAfter(300);
        }
        assertThat(atPeer).isEqualTo(submitted);
    }

    @Test
    void batchAfterAPauseStartsWithTheConfiguredWindow() {
        delayed = withWindow(200);
        applyEachIn(5);
        submit(1_000, Lane.DEFAULT);
        completeAll();
        millis += 1_000;

        submit(1_000, Lane.DEFAULT);

        assertThat(unapplied).hasSize(200);
    }

    @Test
    void batchAfterAPauseStartsWithASmallWindowAlthoughEarlierCommandsWereCheap() {
        applyEachIn(5);
        submit(1_000, Lane.DEFAULT);
        completeAll();
        millis += 1_000;

        submit(1_000, Lane.DEFAULT);

        assertThat(unapplied).hasSize(8);
    }

    @Test
    void trickleOfCheapCommandsDoesNotKeepTheWindowOpen() {
        applyEachIn(5);
        submit(1_000, Lane.DEFAULT);
        completeAll();
        for (int i = 0; i < 160; i++) {
            submit(10, Lane.DEFAULT);
            completeAfter(10);
        }

        submit(1_000, Lane.DEFAULT);

        assertThat(unapplied.size()).isBetween(10, 15);
    }

    @Test
    void cheapCommandsOfOneMountOpenNoWindowForAnother() {
        applyEachIn(5);
        mount = 1;
        submit(1_000, Lane.DEFAULT);
        completeAll();

        mount = 2;
        submit(1_000, Lane.DEFAULT);

        assertThat(unapplied).hasSize(8);
    }

    @Test
    void steadyLoadIsNotDelayedOnceItsWindowHasGrown() {
        applyEachIn(5);
        submit(1_000, Lane.DEFAULT);
        completeAll();
        counted = 0;
        for (int i = 0; i < 30; i++) {
            submit(1_000, Lane.DEFAULT);
            completeAfter(100);
        }
        assertThat(counted).isZero();
    }

    @Test
    void delayedProposalsPassOnceTheLastSessionHasEnded() {
        applyEachIn(5);
        submit(1_000, Lane.DEFAULT);
        sessions = false;
        delayed.release(this::pass);
        assertThat(atPeer).isEqualTo(submitted);
    }

    @Test
    void nodeWithoutSessionsThatHasNotOverflowedDelaysNothing() {
        saturated = false;
        submit(5_000, Lane.DEFAULT);
        assertThat(atPeer).hasSize(5_000);
        assertThat(counted).isZero();
    }

    @Test
    void saturatedNodeCountsItsSurplusAndPassesItOnAsEarlierProposalsComplete() {
        submit(5_000, Lane.DEFAULT);
        assertThat(atPeer).hasSize(1_024);
        assertThat(counted).isEqualTo(5_000 - 1_024);
        completeAfter(10);
        assertThat(atPeer).hasSize(3 * 1_024);
        completeAfter(10);
        assertThat(atPeer).isEqualTo(submitted);
    }

    @Test
    void releaseOfALockFollowsDelayedWritesAlsoOnceTheThrottleHasLapsed() {
        submit(2_000, Lane.DEFAULT);
        saturated = false;
        millis += 60_000;
        submit(1, Lane.CONTROL);
        completeAfter(0);
        assertThat(atPeer).isEqualTo(submitted);
    }

    @Test
    void urgentCommandOvertakesDelayedWrites() {
        submit(2_000, Lane.DEFAULT);
        submit(1, Lane.URGENT);
        assertThat(atPeer).hasSize(1_025).endsWith(submitted.get(2_000));
    }

    @Test
    void shutdownPassesOnEveryDelayedProposal() {
        submit(2_000, Lane.DEFAULT);
        delayed.releaseAll(atPeer::add);
        assertThat(atPeer).isEqualTo(submitted);
        assertThat(delayed.isEmpty()).isTrue();
    }
}
