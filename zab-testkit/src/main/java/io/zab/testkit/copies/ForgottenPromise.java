package io.zab.testkit.copies;

import io.zab.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;

/**
 * A directory is put back behind a promise of which only one other process knows; then a third one leads. The two take turns with it, and are started anew in between: so word and promise
 * come in every order, and again, and get lost with their senders (rule B9).
 */
final class ForgottenPromise {
    /** In rounds. */
    private static final int ROUND_TRIP = 2;

    private static final int TURNS = 6;

    private final Rounds rounds;
    private final List<StoredPeer> voters;
    private final SplittableRandom random;
    private final StoredPeer victim;
    private final StoredPeer witness;
    private final StoredPeer leader;

    ForgottenPromise(Rounds rounds, List<StoredPeer> voters, SplittableRandom random) {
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
        gather(witness);
        // Now and then the epoch record is acknowledged, too.
        pass(random.nextInt(4) == 0 ? 2 * ROUND_TRIP : ROUND_TRIP, witness, voters);

        rounds.crash(victim);
        victim.drive.putBackLatest();
        rounds.start(victim);
        voters.forEach(other -> rounds.unlink(witness, other));
        rounds.restart(leader);

        gather(leader);
        for (int turn = 0; turn < TURNS && leader.role() == Role.LEADING; turn++) {
            takeTurn(random.nextBoolean() ? victim : witness);
        }
    }

    /** Its promise arrives, or is lost with its process; then it comes again. */
    private void takeTurn(StoredPeer follower) throws IOException {
        pass(random.nextBoolean() ? ROUND_TRIP : 1, leader, List.of(follower));
        rounds.restart(follower);
        pass(ROUND_TRIP, leader, List.of(follower));
    }

    /** It leads before anybody is linked with it, who would else hear that it looks, and leave. Then all come. */
    private void gather(StoredPeer hub) throws IOException {
        hub.lead();
        pass(1, hub, List.of());
        voters.stream().filter(each -> each != hub).forEach(each -> each.follow(hub));
        pass(ROUND_TRIP, hub, voters);
    }

    /** Nothing moves but between that one and those, who follow it. */
    private void pass(int count, StoredPeer hub, List<StoredPeer> spokes) throws IOException {
        BiPredicate<StoredPeer, StoredPeer> open =
                (a, b) -> a == hub && spokes.contains(b) || b == hub && spokes.contains(a);
        for (int round = 0; round < count; round++) {
            spokes.stream()
                    .filter(each -> each != hub && each.role() == Role.LOOKING)
                    .forEach(each -> each.follow(hub));
            rounds.next(open, open);
            rounds.endThoseThatAreOver();
        }
    }
}
