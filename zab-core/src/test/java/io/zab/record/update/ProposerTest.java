package io.zab.record.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.codec.RecordSchema;
import io.zab.record.state.Part;
import io.zab.record.state.Patch;
import io.zab.record.state.PatchFormat;
import io.zab.record.state.RecordState;
import io.zab.record.state.Span;
import io.zab.record.state.Verdict;
import io.zab.record.view.Workspace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Plays the rare schedules of a node's commands. The simulator checks the others. */
class ProposerTest {
    private static final Throwable UNKNOWN = new OutcomeUnknownException("Outcome unknown");

    record Names(Set<String> all) {}

    private final Deque<Update<Names>> arrivals = new ArrayDeque<>();
    private final List<Attempt<Names>> proposed = new ArrayList<>();
    private final List<Object> barriers = new ArrayList<>();
    private final List<Update<Names>> answered = new ArrayList<>();
    private final Proposer<Names> proposer = new Proposer<>(RecordSchema.of(Names.class), new Node(), 1, 100);
    private RecordState head = RecordState.EMPTY;
    private boolean format2 = true;
    private long now;

    /** Lets a function of 8 s lose, so that this node has the turn. */
    private void loseSlowly() throws IOException {
        Attempt<Names> attempt = send(new Call(names -> {
            now += 8_000_000_000L;
            names.all().add("a");
        }));
        addOnAnotherNode("a");
        assertThat(apply(attempt)).isEqualTo(Verdict.STALE);
        proposer.onLost(attempt, 0);
    }

    private Verdict removeOnAnotherNodeAt(long millis) {
        Workspace<Names> workspace =
                new Workspace<>(RecordSchema.of(Names.class), new Batch<>(new Overlay(head), true));
        workspace.run(names -> names.all().remove("a"));
        Patch patch = new Patch(
                1, false, head.revision(), 250, workspace.effects(1024, 1).parts());
        return head.apply(patch, 2, millis).verdict();
    }

    @Test
    void turnOfANodeThatDoesNotRenewItEndsAfterASecond() throws IOException {
        loseSlowly();

        assertThat(removeOnAnotherNodeAt(999)).isEqualTo(Verdict.BLOCKED);
        assertThat(removeOnAnotherNodeAt(1000)).isEqualTo(Verdict.WON);
    }

    @Test
    void liveNodeRenewsItsTurnForAboutTwiceItsLastAttempt() throws IOException {
        loseSlowly();

        long millis = 0;
        for (; millis < 60_000 && removeOnAnotherNodeAt(millis) == Verdict.BLOCKED; millis += 100) {
            if (proposer.renewal().isDue(head.turns(), now + millis * 1_000_000)) {
                head = head.apply(Patch.RENEWAL, 1, millis).state();
            }
        }

        assertThat(millis).isBetween(16_000L, 17_000L);
    }

    @Test
    void renewalOfAnotherNodeDoesNotProlongATurn() throws IOException {
        loseSlowly();
        head = head.apply(Patch.RENEWAL, 3, 900).state();

        assertThat(removeOnAnotherNodeAt(1000)).isEqualTo(Verdict.WON);
    }

    @Test
    void beforeFormat2ACommandAsksForItsWholeTurnAndIsNeverRenewed() throws IOException {
        format2 = false;
        loseSlowly();

        assertThat(head.turns().turnMillis()).isEqualTo(16_000);
        assertThat(proposer.renewal().isDue(head.turns(), now)).isFalse();
    }

    @Test
    void updateDoesNotRunAgainAfterALaterOneOfItsCommandThatMayHaveWon() {
        Call remove = new Call(names -> names.all().remove("a"));
        Call add = new Call(names -> names.all().add("a"));
        Call last = new Call(names -> names.all().remove("b"));
        proposer.onUnknown(send(remove, add, last), UNKNOWN);
        advance();

        assertThat(remove.failure).isInstanceOf(NotAppliedException.class);
        assertThat(add.failure).isSameAs(UNKNOWN);
        assertThat(List.of(remove.runs, add.runs, last.runs)).containsExactly(1, 1, 2);
    }

    @Test
    void updateDoesNotRunAgainAfterALaterCommand() {
        Call remove = new Call(names -> names.all().remove("a"));
        Attempt<Names> first = send(new Call(names -> names.all().add("b")), remove);
        Attempt<Names> second = send(new Call(names -> names.all().add("a")));
        proposer.onUnknown(first, UNKNOWN);
        proposer.onWon(second, 1);
        advance();

        assertThat(remove.failure).isInstanceOf(NotAppliedException.class);
        assertThat(remove.runs).isOne();
    }

    /** A slow function that ran behind each attempt would let each turn pass. */
    @Test
    void nodeThatHasMissedItsTurnRunsNoFurtherFunctionUntilItHasWon() {
        proposer.onLost(send(new Call(names -> names.all().add("a"))), 1);
        Attempt<Names> again = send();
        Call slow = new Call(names -> names.all().add("b"));

        advance(slow);
        assertThat(slow.runs).isZero();

        proposer.onWon(again, 1);
        advance();
        assertThat(slow.runs).isOne();
    }

    @Test
    void commandThatHasWonUnreportedHidesNoLaterWrite() throws IOException {
        apply(send(new Call(names -> names.all().add("a"))));
        clearOnAnotherNode();
        List<Boolean> seen = new ArrayList<>();

        send(new Call(names -> seen.add(names.all().contains("a"))));

        assertThat(seen).containsExactly(false);
    }

    @Test
    void nothingBuildsOnAStaleCommandUntilItsVerdictArrives() {
        Attempt<Names> doomed = send(new Call(names -> {
            if (!names.all().contains("b")) {
                names.all().add("a");
            }
        }));
        addOnAnotherNode("b");
        List<Set<String>> seen = new ArrayList<>();

        advance(new Call(names -> seen.add(Set.copyOf(names.all()))));
        assertThat(seen).isEmpty();

        proposer.onLost(doomed, 1);
        advance();
        assertThat(seen).containsExactly(Set.of("b"));
    }

    @Test
    void commandsThatReadEachOtherStayPipelinedWhileAnotherNodeWritesOtherKeys() {
        send(new Call(names -> names.all().add("a")));
        send(new Call(names -> names.all().remove("a")));
        addOnAnotherNode("b");
        Call next = new Call(names -> names.all().add("a"));

        advance(next);

        assertThat(next.runs).isOne();
    }

    @Test
    void nothingBuildsOnACommandWhosePredecessorHasAnUnknownOutcome() {
        Attempt<Names> first = send(new Call(names -> names.all().add("a")));
        send(new Call(names -> names.all().add("b")));
        proposer.onUnknown(first, UNKNOWN);
        Call next = new Call(names -> names.all().remove("a"));

        advance(next);

        assertThat(next.runs).isZero();
    }

    /** The next command would follow the unknown one in the chain, without having seen its writes. */
    @Test
    void nothingBuildsOnACommandWhoseSuccessorHasAnUnknownOutcome() {
        send(new Call(names -> names.all().add("a")));
        proposer.onUnknown(send(new Call(names -> names.all().add("b"))), UNKNOWN);
        Call next = new Call(names -> names.all().add("b"));

        advance(next);

        assertThat(next.runs).isZero();
    }

    @Test
    void readBeforeAClearInTheSameCommandIsValidated() throws IOException {
        Attempt<Names> first = send(new Call(names -> names.all().add("a")));
        apply(first);
        proposer.onWon(first, 1);
        Attempt<Names> both = send(
                new Call(names -> assertThat(names.all().contains("a")).isTrue()),
                new Call(names -> names.all().clear()));
        clearOnAnotherNode();

        assertThat(apply(both)).isEqualTo(Verdict.STALE);
    }

    @Test
    void barrierAnswersOnlyTheUpdatesThatPrecededIt() {
        Call earlier = new Call(names -> names.all().remove("a"));
        advance(earlier);
        advance(new Call(names -> names.all().remove("a")));

        proposer.onBarrier(barriers.removeFirst(), head, null);

        assertThat(answered).containsExactly(earlier);
    }

    private void advance(Call... calls) {
        arrivals.addAll(List.of(calls));
        proposer.advance(head);
    }

    private Attempt<Names> send(Call... calls) {
        advance(calls);
        return proposed.removeLast();
    }

    private Verdict apply(Attempt<Names> attempt) throws IOException {
        RecordState.Applied applied = head.apply(PatchFormat.decode(ByteBuffer.wrap(attempt.command())), 1, 0);
        head = applied.state();
        return applied.verdict();
    }

    private void clearOnAnotherNode() {
        List<Part> clear = List.of(new Part(0, false, List.of(), List.of(Span.ALL), List.of()));
        head = head.apply(new Patch(1, false, head.revision(), 250, clear), 2, 0)
                .state();
    }

    private void addOnAnotherNode(String name) {
        Workspace<Names> workspace =
                new Workspace<>(RecordSchema.of(Names.class), new Batch<>(new Overlay(head), true));
        workspace.run(names -> names.all().add(name));
        List<Part> parts = workspace.effects(1024, 1).parts();
        head = head.apply(new Patch(1, false, head.revision(), 250, parts), 2, 0)
                .state();
    }

    private static final class Call implements Update<Names> {
        private final Consumer<Names> action;
        int runs;
        Throwable failure;

        Call(Consumer<Names> action) {
            this.action = action;
        }

        @Override
        public Object run(Names state) {
            action.accept(state);
            return ++runs;
        }

        @Override
        public long deadlineNanos() {
            return 100_000_000_000L;
        }

        @Override
        public boolean isOpen() {
            return failure == null;
        }

        @Override
        public boolean markSent() {
            return isOpen();
        }

        @Override
        public void markUnsent() {}

        @Override
        public void markParked(int version) {}
    }

    private final class Node implements Driver<Names> {
        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public int payloadBytesMax() {
            return 1024;
        }

        @Override
        public boolean isFormat2Active() {
            return format2;
        }

        @Override
        public long renewalGapNanos() {
            return 0;
        }

        @Override
        public int activeVersion() {
            return 1;
        }

        @Override
        public Update<Names> poll() {
            return arrivals.poll();
        }

        @Override
        public void propose(Attempt<Names> attempt) {
            proposed.add(attempt);
        }

        @Override
        public void readBarrier(Object token, long deadlineNanos) {
            barriers.add(token);
        }

        @Override
        public void answer(List<Run<Names>> runs) {
            runs.forEach(run -> answered.add(run.update()));
        }

        @Override
        public void fail(List<Update<Names>> updates, Throwable failure) {
            updates.forEach(update -> ((Call) update).failure = failure);
        }
    }
}
