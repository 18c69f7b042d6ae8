package io.zab.testkit.internal.operator;

import io.zab.Role;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Stretches the discovery phase, which is normally too short for random faults to hit. Followers that have accepted the
 * epoch reconnect during it: in a new session, as a new process, or with a new directory. They are connected only to
 * the leader, so all reports must pass through it.
 */
final class SlowDiscoveryFault {
    private static final int ROUNDS_MAX = 150;

    private final RoundCluster rounds;
    private final List<StoredPeer> voters;
    private final StoredPeer leader;
    private final SplittableRandom random;
    /** The peer whose directory is wiped whenever it has accepted the epoch. If this is the leader, none is wiped. */
    private final StoredPeer wipedPeer;
    /** The maximum number of rounds to persist an accepted epoch. */
    private final int slowness;

    /** The maximum number of rounds for the leader's reply to a new follower. */
    private final int lag;

    /** A follower that has accepted the epoch reconnects in one of this many rounds. */
    private final int reconnectEvery;

    private final boolean slowReads;

    SlowDiscoveryFault(RoundCluster rounds, List<StoredPeer> voters, StoredPeer leader, SplittableRandom random) {
        this.rounds = rounds;
        this.voters = voters;
        this.leader = leader;
        this.random = random;
        this.wipedPeer = random.nextInt(3) == 0 ? voters.get(random.nextInt(voters.size())) : leader;
        this.lag = random.nextBoolean() ? 1 : 24;
        this.reconnectEvery = 2 << 2 * random.nextInt(4);
        this.slowReads = random.nextBoolean();
        this.slowness = 10 << random.nextInt(5);
    }

    void play() throws IOException {
        boolean rolledBack = random.nextBoolean();
        for (StoredPeer machine : voters) {
            prepare(machine, rolledBack && random.nextInt(3) == 0);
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
            rounds.next((a, b) -> a == leader || b == leader, (_, _) -> random.nextInt(3) > 0);
            rounds.endStoppedProcesses();
            if (leader.role() == Role.LOOKING && leader.isIdle()) {
                return;
            }
        }
    }

    /** Disconnects a machine. May restart it, which loses its observations, and roll back its directory. */
    private void prepare(StoredPeer machine, boolean forgets) throws IOException {
        voters.forEach(other -> rounds.unlink(machine, other));
        if (!machine.isAlive() || machine.stopped() != null || forgets) {
            rounds.crash(machine);
            if (random.nextBoolean()) {
                machine.drive.rollBack();
            }
            rounds.start(machine);
        }
    }

    private void drive(StoredPeer machine) throws IOException {
        if (machine.role() == Role.LOOKING) {
            machine.follow(leader);
            rounds.hold(machine, random.nextBoolean() ? random.nextInt(lag) : 0);
            machine.stall(machine == wipedPeer || random.nextInt(3) == 0 ? 0 : random.nextInt(slowness));
        } else if (machine.role() == Role.FOLLOWING
                && machine.peer().status().epoch() != 0
                && random.nextInt(machine == wipedPeer ? 3 : reconnectEvery) == 0) {
            reconnect(machine);
        } else if (slowReads && machine.peer().status().epoch() != 0) {
            machine.stall(random.nextInt(30)); // Slow down history adoption too.
        }
    }

    private void reconnect(StoredPeer machine) throws IOException {
        if (machine != wipedPeer && random.nextBoolean()) {
            machine.follow(leader);
            return;
        }
        rounds.crash(machine);
        if (machine == wipedPeer) {
            machine.drive.wipe();
        }
        rounds.start(machine);
    }
}
