package io.zab.testkit.copies;

import io.zab.Role;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A discovery is over in a moment, and chance seldom puts anything between two of its promises. Here each takes its time; and whoever has promised comes again meanwhile: in another session, as another
 * process, or with another directory. All are linked with the leader alone, so that what one knows of another has to travel that way.
 */
final class LongDiscovery {
    private static final int ROUNDS_MAX = 150;

    private final Rounds rounds;
    private final List<StoredPeer> voters;
    private final StoredPeer leader;
    private final SplittableRandom random;
    /** The one whose directory is deleted whenever it has promised; the leader, if that happens to nobody. */
    private final StoredPeer unlucky;
    /** So many rounds a promise may take. */
    private final int slowness;

    /** So many rounds the leader's answer may take, to one who has just come. */
    private final int lag;

    /** Whoever has promised comes again in one of so many rounds. */
    private final int patience;

    private final boolean slowReads;

    LongDiscovery(Rounds rounds, List<StoredPeer> voters, StoredPeer leader, SplittableRandom random) {
        this.rounds = rounds;
        this.voters = voters;
        this.leader = leader;
        this.random = random;
        this.unlucky = random.nextInt(3) == 0 ? voters.get(random.nextInt(voters.size())) : leader;
        this.lag = random.nextBoolean() ? 1 : 24;
        this.patience = 2 << 2 * random.nextInt(4);
        this.slowReads = random.nextBoolean();
        this.slowness = 10 << random.nextInt(5);
    }

    void play() throws IOException {
        boolean forgetful = random.nextBoolean();
        for (StoredPeer machine : voters) {
            prepare(machine, forgetful && random.nextInt(3) == 0);
        }
        leader.lead();
        for (int round = 0;
                round < ROUNDS_MAX
                        && leader.isAlive()
                        && !leader.peer().status().established();
                round++) {
            for (StoredPeer machine : voters) {
                if (machine != leader && machine.isAlive() && machine.isIdle()) {
                    drive(machine);
                }
            }
            rounds.next((a, b) -> a == leader || b == leader, (from, to) -> random.nextInt(3) > 0);
            rounds.endThoseThatAreOver();
            if (leader.role() == Role.LOOKING && leader.isIdle()) {
                return;
            }
        }
    }

    /** Some forget what their process has seen, and some what their directory held. */
    private void prepare(StoredPeer machine, boolean forgets) throws IOException {
        voters.forEach(other -> rounds.unlink(machine, other));
        if (!machine.isAlive() || machine.stopped() != null || forgets) {
            rounds.crash(machine);
            if (random.nextBoolean()) {
                machine.drive.putBack();
            }
            rounds.start(machine);
        }
    }

    private void drive(StoredPeer machine) throws IOException {
        if (machine.role() == Role.LOOKING) {
            machine.follow(leader);
            rounds.hold(machine, random.nextBoolean() ? random.nextInt(lag) : 0);
            machine.stall(machine == unlucky || random.nextInt(3) == 0 ? 0 : random.nextInt(slowness));
        } else if (machine.role() == Role.FOLLOWING
                && machine.peer().status().epoch() != 0
                && random.nextInt(machine == unlucky ? 3 : patience) == 0) {
            comeAgain(machine);
        } else if (slowReads && machine.peer().status().epoch() != 0) {
            machine.stall(random.nextInt(30)); // So that an adoption takes its time, too.
        }
    }

    private void comeAgain(StoredPeer machine) throws IOException {
        if (machine != unlucky && random.nextBoolean()) {
            machine.follow(leader);
            return;
        }
        rounds.crash(machine);
        if (machine == unlucky) {
            machine.drive.wipe();
        }
        rounds.start(machine);
    }
}
