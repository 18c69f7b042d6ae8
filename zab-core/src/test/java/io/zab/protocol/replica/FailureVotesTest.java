package io.zab.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.ScannedState.Ending;
import io.zab.Zxid;
import io.zab.protocol.control.Note;
import io.zab.protocol.control.Note.FailureAnswer.Finding;
import io.zab.protocol.control.Standing;
import io.zab.protocol.replica.FailureVotes.Dispute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks rules C15 and C16. */
class FailureVotesTest {
    private static final PeerId SELF = PeerId.of(1);
    private static final PeerId OTHER = PeerId.of(2);
    private static final Set<PeerId> VOTERS = Set.of(SELF, OTHER);
    private static final Zxid FIRST = new Zxid(1);
    private static final Zxid SECOND = new Zxid(2);
    private static final long WAIT = Duration.ofSeconds(1).toNanos();

    private final List<Note> sent = new ArrayList<>();
    private final FailureVotes votes = new FailureVotes(SELF, _ -> true, (_, note) -> sent.add(note));

    private Dispute poll(Zxid position, long now) {
        return votes.poll(position, false, Standing.SERVING, VOTERS, now);
    }

    @Test
    void invariantsHoldUnderGeneratedFaults() {
        int disputes = 0;
        int expiredWaits = 0;
        for (int seed = 1; seed <= 2000; seed++) {
            VotingCluster cluster = new VotingCluster(seed);
            try {
                cluster.run();
            } catch (AssertionError e) {
                throw new AssertionError("Seed " + seed + ": " + e.getMessage(), e);
            }
            disputes += cluster.disputes;
            expiredWaits += cluster.expiredWaits;
        }
        assertThat(disputes).isGreaterThan(1000);
        assertThat(expiredWaits).isGreaterThan(1000);
    }

    @Test
    void callersWaitOnceForLateVotersWhichCanStillDispute() {
        votes.onCommand(FIRST, Ending.FAILED, 0);
        poll(FIRST, WAIT - 1);
        assertThat(votes.released()).isEqualTo(Zxid.NONE);
        votes.onCommand(SECOND, Ending.FAILED, WAIT);
        poll(SECOND, WAIT);
        assertThat(votes.released()).isEqualTo(SECOND);
        votes.onAnswer(OTHER, new Note.FailureAnswer(FIRST, Finding.APPLIED), WAIT);
        assertThat(poll(SECOND, WAIT)).isEqualTo(new Dispute(FIRST, List.of(OTHER)));
    }

    @Test
    void contradictedFailureYieldsNoResultUntilTheLateVoterConfirmsIt() {
        pollAmongThree(0);
        votes.onCommand(FIRST, Ending.FAILED, 0);
        votes.onAnswer(OTHER, new Note.FailureAnswer(FIRST, Finding.APPLIED), 0);
        pollAmongThree(WAIT - 1);
        assertThat(votes.withholdsResults()).isFalse();
        pollAmongThree(WAIT);
        assertThat(votes.released()).isEqualTo(Zxid.NONE);
        assertThat(votes.withholdsResults()).isTrue();
        votes.onAnswer(PeerId.of(3), new Note.FailureAnswer(FIRST, Finding.REJECTED), WAIT);
        pollAmongThree(WAIT);
        assertThat(votes.released()).isEqualTo(FIRST);
        assertThat(votes.withholdsResults()).isFalse();
    }

    @Test
    void contradictedBatchYieldsNoResultWhenTheWaitEnds() {
        pollAmongThree(0);
        Zxid last = new Zxid(3);
        List.of(FIRST, SECOND, last).forEach(command -> votes.onCommand(command, Ending.FAILED, 0));
        votes.onAnswer(OTHER, new Note.FailureAnswer(FIRST, Finding.REJECTED), 0);
        votes.onAnswer(OTHER, new Note.FailureAnswer(last, Finding.APPLIED), 0);
        pollAmongThree(WAIT);
        assertThat(votes.released()).isEqualTo(FIRST);
        assertThat(votes.withholdsResults()).isTrue();
    }

    private void pollAmongThree(long now) {
        assertThat(votes.poll(FIRST, false, Standing.SERVING, Set.of(SELF, OTHER, PeerId.of(3)), now))
                .isNull();
    }

    @Test
    void sharedFailuresShareAQuestion() {
        poll(Zxid.NONE, 0);
        for (int command = 1; command <= 100; command++) {
            votes.onCommand(new Zxid(command), Ending.FAILED, 0);
        }
        votes.onAnswer(OTHER, new Note.FailureAnswer(FIRST, Finding.REJECTED), 0);
        votes.onAnswer(OTHER, new Note.FailureAnswer(new Zxid(100), Finding.REJECTED), 0);
        assertThat(votes.released()).isEqualTo(new Zxid(100));
        assertThat(sent).hasSize(2);
    }

    @Test
    void contradictedBatchIsSplitWithoutFloodingTheLink() {
        poll(Zxid.NONE, 0);
        for (int command = 1; command <= 1000; command++) {
            votes.onCommand(new Zxid(command), Ending.FAILED, 0);
        }
        votes.onAnswer(OTHER, new Note.FailureAnswer(FIRST, Finding.REJECTED), 0);
        sent.clear();
        Zxid last = new Zxid(1000);
        votes.onAnswer(OTHER, new Note.FailureAnswer(last, Finding.APPLIED), 0);
        while (!sent.isEmpty()) {
            assertThat(sent).hasSizeLessThanOrEqualTo(16);
            Zxid asked = ((Note.FailureQuestion) sent.remove(0)).last();
            votes.onAnswer(
                    OTHER, new Note.FailureAnswer(asked, asked.equals(last) ? Finding.APPLIED : Finding.REJECTED), 0);
        }
        assertThat(votes.released()).isEqualTo(new Zxid(999));
        assertThat(poll(last, 0)).isEqualTo(new Dispute(last, List.of(OTHER)));
    }

    @Test
    void voterContradictsNoOtherBeforeItsStartCheckHasEnded() {
        votes.poll(Zxid.NONE, false, Standing.UNCHECKED, VOTERS, 0);
        votes.onCommand(FIRST, Ending.APPLIED, 0);
        votes.onQuestion(OTHER, new Note.FailureQuestion(List.of(FIRST)));
        assertThat(sent).isEmpty();
        poll(FIRST, 0);
        assertThat(sent).containsExactly(new Note.FailureAnswer(FIRST, Finding.APPLIED));
    }

    @Test
    void voterThatAComparisonSuspendsDropsItsDeferredContradiction() {
        poll(Zxid.NONE, 0);
        votes.onCommand(FIRST, Ending.FAILED, 0);
        votes.onCommand(SECOND, Ending.APPLIED, 0);
        sent.clear();
        votes.onQuestion(OTHER, new Note.FailureQuestion(List.of(SECOND)));
        votes.poll(SECOND, false, Standing.SUSPENDED, VOTERS, 0);
        assertThat(sent).containsExactly(new Note.FailureAnswer(SECOND, Finding.UNKNOWN));
        assertThat(votes.hasOpenQuestion()).isFalse();
    }

    @Test
    void voterKnowsNothingOfCommandsThatItHasReplayedOrForgotten() {
        var question = new Note.FailureQuestion(List.of(FIRST));
        votes.onQuestion(OTHER, question);
        poll(Zxid.NONE, 0);
        for (int command = 1; command <= FailureVotes.REMEMBERED_MAX + 1; command++) {
            votes.onCommand(new Zxid(command), Ending.REJECTED, 0);
        }
        votes.onQuestion(OTHER, question);
        assertThat(sent).hasSize(2).containsOnly(new Note.FailureAnswer(FIRST, Finding.UNKNOWN));
    }
}
