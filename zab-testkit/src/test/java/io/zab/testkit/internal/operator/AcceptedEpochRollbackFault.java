package io.zab.testkit.internal.operator;

import io.zab.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;

/**
 * Rolls a directory back past an accepted epoch that only one witness knows of, then makes a third peer lead. The
 * victim and the witness connect to it in turns and restart in between. The report and the victim's {@code AckEpoch}
 * thus arrive in every order, repeat, or get lost (rule B9).
 */
final class AcceptedEpochRollbackFault {
    /** The duration of a round trip, in rounds. */
    private static final int ROUND_TRIP = 2;

    private static final int TURNS = 6;

    private final RoundCluster rounds;
    private final List<StoredPeer> voters;
    private final SplittableRandom random;
    private final StoredPeer victim;
    private final StoredPeer witness;
    private final StoredPeer leader;

    AcceptedEpochRollbackFault(RoundCluster rounds, List<StoredPeer> voters, SplittableRandom random) {
        this.rounds = rounds;
        this.voters = voters;
        this.random = random;
        List<StoredPeer> left = new ArrayList<>(voters);
        victim = left.remove(random.nextInt(left.size()));
        witness = left.remove(random.nextInt(left.size()));
        leader = left.remove(random.nextInt(left.size()));
    }

    void play() throws IOException {
        for (StoredPeer machine : voters) {
            rounds.restart(machine);
        }
        victim.drive.copy();
        electHub(witness);
        // Sometimes let the epoch record be acknowledged too.
        runRounds(random.nextInt(4) == 0 ? 2 * ROUND_TRIP : ROUND_TRIP, witness, voters);

        rounds.crash(victim);
        victim.drive.rollBackToLatest();
        rounds.start(victim);
        voters.forEach(other -> rounds.unlink(witness, other));
        rounds.restart(leader);

        electHub(leader);
        for (int turn = 0; turn < TURNS && leader.role() == Role.LEADING; turn++) {
            takeTurn(random.nextBoolean() ? victim : witness);
        }
    }

    /** Lets the follower's {@code AckEpoch} arrive or be lost in a crash, then reconnects it. */
    private void takeTurn(StoredPeer follower) throws IOException {
        runRounds(random.nextBoolean() ? ROUND_TRIP : 1, leader, List.of(follower));
        rounds.restart(follower);
        runRounds(ROUND_TRIP, leader, List.of(follower));
    }

    /** Makes the hub lead before connecting the others, which would leave if they saw it looking. */
    private void electHub(StoredPeer hub) throws IOException {
        hub.lead();
        runRounds(1, hub, List.of());
        voters.stream().filter(each -> each != hub).forEach(each -> each.follow(hub));
        runRounds(ROUND_TRIP, hub, voters);
    }

    /** Runs rounds in which only the hub and these followers exchange messages. */
    private void runRounds(int count, StoredPeer hub, List<StoredPeer> spokes) throws IOException {
        BiPredicate<StoredPeer, StoredPeer> open =
                (a, b) -> a == hub && spokes.contains(b) || b == hub && spokes.contains(a);
        for (int round = 0; round < count; round++) {
            spokes.stream()
                    .filter(each -> each != hub && each.role() == Role.LOOKING)
                    .forEach(each -> each.follow(hub));
            rounds.next(open, open);
            rounds.endStoppedProcesses();
        }
    }
}
