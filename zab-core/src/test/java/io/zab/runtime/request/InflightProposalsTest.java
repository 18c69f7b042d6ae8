package io.zab.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Applied;
import io.zab.NodeClosedException;
import io.zab.Zxid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InflightProposalsTest {
    private static final Applied APPLIED = new Applied(Zxid.of(1, 1), new byte[0]);

    private final InflightProposals inflight = new InflightProposals(4);

    private static PendingProposal<Applied> request() {
        return PendingProposal.own(new byte[3], Duration.ofSeconds(1), 0);
    }

    private PendingProposal<Applied> submitted() {
        PendingProposal<Applied> request = request();
        inflight.add(request);
        return request;
    }

    private List<PendingProposal<?>> doneThrough(long sequence) {
        List<PendingProposal<?>> done = new ArrayList<>();
        inflight.releaseThrough(sequence, done);
        return done;
    }

    @Test
    void requestIsFoundBySequenceUntilReleased() {
        PendingProposal<?> first = submitted();
        PendingProposal<?> second = submitted();
        inflight.assignSequence(first, 1);
        inflight.assignSequence(second, 2);

        assertThat(inflight.bySequence(2)).isSameAs(second);
        assertThat(doneThrough(1)).containsExactly(first);
        assertThat(doneThrough(1)).isEmpty();
        assertThat(inflight.bySequence(1)).isNull();
        assertThat(doneThrough(2)).containsExactly(second);
        assertThat(inflight.drain()).isEmpty();
    }

    @Test
    void sequencesWrapAroundTheRing() {
        for (long sequence = 1; sequence <= 20; sequence++) {
            PendingProposal<Applied> request = submitted();
            inflight.assignSequence(request, sequence);
            assertThat(doneThrough(sequence)).containsExactly(request);
        }
    }

    @Test
    void requestWithoutSequenceIsDoneWhenSettled() {
        PendingProposal<?> first = submitted();
        PendingProposal<?> second = submitted();
        PendingProposal<?> third = submitted();

        assertThat(inflight.settle(second)).isTrue();
        assertThat(inflight.drain()).containsExactly(first, third);
        assertThat(inflight.settle(first)).isTrue();
        assertThat(inflight.settle(third)).isTrue();
        assertThat(inflight.drain()).isEmpty();
    }

    @Test
    void settledRequestKeepsItsSlotUntilItsSequenceIsConsumed() {
        PendingProposal<Applied> request = submitted();
        inflight.assignSequence(request, 1);

        assertThat(inflight.settle(request)).isFalse();
        assertThat(inflight.drain()).containsExactly(request);
        assertThat(request.payload().remaining()).as("its payload is freed").isZero();
        assertThat(doneThrough(1)).containsExactly(request);
    }

    @Test
    void permitIsReleasedOnceAfterDeliveryAndDone() {
        PendingProposal<?> expired = request();
        assertThat(expired.markDelivering()).isFalse();
        assertThat(expired.markDone()).isTrue();
        assertThat(expired.markDone()).isFalse();

        PendingProposal<?> applied = request();
        assertThat(applied.markDone()).isFalse();
        assertThat(applied.markDelivering()).isTrue();
    }

    @Test
    void firstOutcomeWins() {
        PendingProposal<Applied> request = request();

        assertThat(request.decide(APPLIED)).isTrue();
        assertThat(request.fail(() -> new NodeClosedException("late"))).isFalse();
        request.deliver();

        assertThat(request.future()).isCompletedWithValue(APPLIED);
    }

    @Test
    void cancellingFutureDoesNotAffectTracking() {
        PendingProposal<Applied> request = submitted();
        request.future().cancel(true);
        inflight.assignSequence(request, 1);

        assertThat(request.decide(APPLIED)).isTrue();
        request.deliver();
        assertThat(doneThrough(1)).containsExactly(request);
    }
}
