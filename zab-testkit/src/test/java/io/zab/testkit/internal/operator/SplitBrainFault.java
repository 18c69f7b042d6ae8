package io.zab.testkit.internal.operator;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Creates two histories in one cluster, which single random errors rarely do. A majority is rolled back to recent
 * backups and continues alone, while the minority keeps the records committed since. Peers on each side are cut off at
 * different times, so that their logs end differently.
 */
final class SplitBrainFault {
    private final RoundCluster rounds;
    private final SplittableRandom random;
    private final List<StoredPeer> majority;
    private final List<StoredPeer> minority = new ArrayList<>();

    SplitBrainFault(RoundCluster rounds, List<StoredPeer> voters, SplittableRandom random) {
        this.rounds = rounds;
        this.random = random;
        this.majority = new ArrayList<>(voters);
        while (minority.size() < voters.size() / 2) {
            minority.add(majority.remove(random.nextInt(majority.size())));
        }
    }

    /** Runs the sequence and returns a peer that was not rolled back. */
    StoredPeer play() throws IOException {
        majority.forEach(machine -> machine.drive.copy());
        List<StoredPeer> all = new ArrayList<>(majority);
        all.addAll(minority);
        if (random.nextInt(4) == 0) {
            majority.forEach(rounds::crash); // The new election makes the backups miss an accepted epoch too.
        }
        runSide(all);
        for (StoredPeer machine : majority) {
            rounds.crash(machine);
            machine.drive.rollBackToLatest();
        }
        if (random.nextInt(4) > 0) {
            runSide(majority);
        }
        // Restart the majority and the next leader, so that at most one other process remembers the commit point.
        for (StoredPeer machine : all) {
            if (minority.indexOf(machine) < 1) {
                rounds.restart(machine);
            }
        }
        return minority.get(0);
    }

    private void runSide(List<StoredPeer> side) throws IOException {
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
            rounds.next((a, b) -> together.contains(a) && together.contains(b), (_, _) -> random.nextInt(3) > 0);
            rounds.endStoppedProcesses();
        }
    }
}
