package io.zab.protocol.replica;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.control.Note;
import io.zab.protocol.control.Note.FailureAnswer.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects and counts the votes on a batch of failures. One question covers the batch. A voter that has applied any of its commands cannot
 * report which, so it then gets a question for each. Notes may be lost or late, but are never duplicated. Not thread-safe.
 *
 * <p>Invariant: a vote {@code APPLIED} or {@code REJECTED} is true of the very command for which it counts.
 */
final class FailureRound {
    private static final long REPEAT_NANOS = Duration.ofMillis(200).toNanos();

    /** How many questions a voter gets at once. A congested link queues few notes, and other kinds must still fit. */
    private static final int WINDOW = 16;

    /** The exchange with one voter. */
    private static final class Ballot {
        final Map<Zxid, Finding> votes = new TreeMap<>();
        final Set<Zxid> inFlight = new TreeSet<>();
        boolean askedSingly;

        /** An answer about the batch looks like one about its last command. This many of the former may still arrive. */
        int batchAnswersDue;
    }

    private final PeerId self;
    private final Note.FailureQuestion batch;
    private final Predicate<PeerId> connected;
    private final BiConsumer<PeerId, Note> send;
    private final Map<PeerId, Ballot> ballots = new TreeMap<>();
    private long askedAt;

    /** Takes as many of the failures, which are in log order, as fit in one question. */
    FailureRound(
            PeerId self, Set<Zxid> failures, Predicate<PeerId> connected, BiConsumer<PeerId, Note> send, long now) {
        this.self = self;
        this.batch = new Note.FailureQuestion(
                failures.stream().limit(Note.FailureQuestion.COMMANDS_MAX).toList());
        this.connected = connected;
        this.send = send;
        this.askedAt = now;
    }

    Zxid last() {
        return batch.last();
    }

    /** Asks for the missing votes, from this command on. */
    void ask(Zxid command, Set<PeerId> voters, long now) {
        if (now - askedAt >= REPEAT_NANOS) {
            askedAt = now;
            ballots.values().forEach(ballot -> ballot.inFlight.clear());
        }
        for (PeerId voter : voters) {
            Ballot ballot = ballotOf(voter);
            if (ballot.askedSingly || batch.commands().size() == 1) {
                askSingly(voter, Collections.binarySearch(batch.commands(), command));
            } else if (isAwaited(voter, command) && ballot.inFlight.add(last())) {
                ballot.batchAnswersDue++;
                send.accept(voter, batch);
            }
        }
    }

    /** A voter defers only the latest question, so the most urgent one comes last. */
    private void askSingly(PeerId voter, int first) {
        for (int i = Math.min(first + WINDOW, batch.commands().size()) - 1; i >= first; i--) {
            Zxid command = batch.commands().get(i);
            if (isAwaited(voter, command) && ballotOf(voter).inFlight.add(command)) {
                send.accept(voter, new Note.FailureQuestion(List.of(command)));
            }
        }
    }

    void onAnswer(PeerId voter, Note.FailureAnswer answer) {
        Ballot ballot = ballotOf(voter);
        boolean mayCoverBatch = answer.last().equals(last()) && ballot.batchAnswersDue > 0;
        if (mayCoverBatch && answer.finding() == Finding.APPLIED) {
            ballot.batchAnswersDue--;
            ballot.askedSingly = true;
            ballot.inFlight.remove(last());
        } else if (mayCoverBatch && !ballot.askedSingly) {
            batch.commands().forEach(command -> ballot.votes.putIfAbsent(command, answer.finding()));
        } else {
            ballot.votes.putIfAbsent(answer.last(), answer.finding());
        }
    }

    /** Returns the voters that dispute a failure, none if it is confirmed, or null if votes are missing. */
    @Nullable
    List<PeerId> count(Zxid command, Set<PeerId> voters) {
        List<PeerId> contradictors = new ArrayList<>();
        int agreeing = 0;
        int heard = 0;
        boolean awaited = false;
        for (PeerId voter : voters) {
            Finding vote = voteOf(voter, command);
            if (vote == Finding.APPLIED) {
                contradictors.add(voter);
            }
            agreeing += vote == Finding.REJECTED ? 1 : 0;
            heard += vote != null ? 1 : 0;
            awaited |= isAwaited(voter, command);
        }
        int half = voters.size() / 2;
        if (agreeing > half) {
            return List.of();
        }
        return contradictors.size() > half || (!awaited && heard > half) ? contradictors : null;
    }

    /** Returns whether a voter has applied a command from this one on, or has applied part of the batch and not yet reported which. */
    boolean isContradictedFrom(Zxid first, Set<PeerId> voters) {
        return voters.stream()
                .map(this::ballotOf)
                .anyMatch(ballot -> batch.commands().stream()
                        .filter(command -> !command.isBefore(first))
                        .map(ballot.votes::get)
                        .anyMatch(vote -> vote == Finding.APPLIED || (vote == null && ballot.askedSingly)));
    }

    private boolean isAwaited(PeerId voter, Zxid command) {
        return voteOf(voter, command) == null && connected.test(voter);
    }

    private @Nullable Finding voteOf(PeerId voter, Zxid command) {
        return voter.equals(self) ? Finding.REJECTED : ballotOf(voter).votes.get(command);
    }

    private Ballot ballotOf(PeerId voter) {
        return ballots.computeIfAbsent(voter, _ -> new Ballot());
    }
}
