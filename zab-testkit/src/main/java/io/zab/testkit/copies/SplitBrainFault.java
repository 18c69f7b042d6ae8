package io.zab.testkit.copies;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Two histories of one cluster: a majority is put back to copies of a moment ago and goes on by itself, while the others keep what was committed meanwhile. Single deeds seldom add up to that. Within each side some
 * are cut off earlier than others, so that hardly two logs end alike.
 */
final class SplitBrainFault {
    private final Rounds rounds;
    private final SplittableRandom random;
    private final List<StoredPeer> majority;
    private final List<StoredPeer> minority = new ArrayList<>();

    SplitBrainFault(Rounds rounds, List<StoredPeer> voters, SplittableRandom random) {
        this.rounds = rounds;
        this.random = random;
        this.majority = new ArrayList<>(voters);
        while (minority.size() < voters.size() / 2) {
            minority.add(majority.remove(random.nextInt(majority.size())));
        }
    }

    /** Returns one of those who were not put back. */
    StoredPeer play() throws IOException {
        majority.forEach(machine -> machine.drive.copy());
        List<StoredPeer> all = new ArrayList<>(majority);
        all.addAll(minority);
        if (random.nextInt(4) == 0) {
            majority.forEach(rounds::crash); // They will have forgotten a promise, too.
        }
        goOn(all);
        for (StoredPeer machine : majority) {
            rounds.crash(machine);
            machine.drive.putBackLatest();
        }
        if (random.nextInt(4) > 0) {
            goOn(majority);
        }
        // Of the two sides only one process remembers what is committed, and it is not the one that will lead.
        for (StoredPeer machine : all) {
            if (minority.indexOf(machine) < 1) {
                rounds.restart(machine);
            }
        }
        return minority.get(0);
    }

    private void goOn(List<StoredPeer> side) throws IOException {
        for (StoredPeer machine : side) {
            if (!machine.isAlive()) {
                rounds.start(machine);
            }
        }
        List<StoredPeer> together = new ArrayList<>(side);
        int whole = random.nextInt(15, 50);
        for (int round = 0; !together.isEmpty(); round++) {
            StoredPeer any = together.get(random.nextInt(together.size()));
            if (round > whole && random.nextInt(3) == 0) {
                together.remove(any);
                rounds.machines().forEach(other -> rounds.unlink(any, other));
            } else if (any.isAlive() && random.nextInt(round > whole - 6 ? 2 : 40) == 0) {
                rounds.submit(any);
            }
            rounds.next((a, b) -> together.contains(a) && together.contains(b), (from, to) -> random.nextInt(3) > 0);
            rounds.endThoseThatAreOver();
        }
    }
}
