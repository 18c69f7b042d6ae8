package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Quorums;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The peers that are healed for the liveness phase. They include a quorum of voting members, so they must make progress
 * on their own.
 *
 * @param peers their ids, in ascending order
 * @param size the size of the whole cluster
 */
record HealthyQuorum(List<Integer> peers, int size) {
    HealthyQuorum {
        peers = List.copyOf(peers);
    }

    /**
     * Chooses all peers in half of the runs, and always if bootstrap is incomplete. Otherwise chooses a random quorum
     * of peers with intact directories, plus some of the rest.
     */
    static HealthyQuorum choose(Options options, Model model, SplittableRandom random) {

        boolean all =
                random.nextBoolean() || options.healsAll || !model.committed().sealed();
        if (all) {
            return all(options.peers);
        }
        List<Integer> rest = new ArrayList<>();
        TreeSet<Integer> quorumPeers = majorities(model, random, rest);
        rest.removeIf(peer -> random.nextInt(3) == 0 && quorumPeers.add(peer));
        return new HealthyQuorum(new ArrayList<>(quorumPeers), options.peers);
    }

    /** Chooses a random quorum of peers with intact directories, and no other peer. */
    static HealthyQuorum minimal(Options options, Model model, RandomGenerator random) {
        return new HealthyQuorum(new ArrayList<>(majorities(model, random, new ArrayList<>())), options.peers);
    }

    /** Returns a majority of every possible set of voters, and adds the other peers to {@code rest}. */
    private static TreeSet<Integer> majorities(Model model, RandomGenerator random, List<Integer> rest) {
        Set<Set<PeerId>> sets = model.voterSets().possible();
        Set<PeerId> chosen = new TreeSet<>();
        List<ModelPeer> peers = new ArrayList<>(model.peers());
        for (int i = peers.size() - 1; i > 0; i--) {
            Collections.swap(peers, i, random.nextInt(i + 1));
        }
        for (ModelPeer peer : peers) {
            PeerId id = PeerId.of(peer.id());
            if (!peer.impaired()
                    && sets.stream().anyMatch(voters -> voters.contains(id) && !Quorums.isMajority(chosen, voters))) {
                chosen.add(id);
            } else {
                rest.add(peer.id());
            }
        }
        return chosen.stream().map(PeerId::value).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns all peers of a cluster. */
    static HealthyQuorum all(int size) {
        return new HealthyQuorum(IntStream.rangeClosed(1, size).boxed().toList(), size);
    }

    boolean has(int peer) {
        return peers.contains(peer);
    }

    boolean isAll() {
        return peers.size() == size;
    }

    @Override
    public String toString() {
        return isAll() ? "all faults end" : "all faults end among " + peers + ", and nowhere else";
    }
}
