package io.zab.testkit.sim;

import io.zab.testkit.model.Model;
import io.zab.testkit.model.ModelPeer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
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
    static HealthyQuorum draw(Options options, Model model, SplittableRandom random) {
        TreeSet<Integer> core = new TreeSet<>();
        List<Integer> rest = new ArrayList<>();
        boolean all =
                random.nextBoolean() || options.healsAll || !model.committed().sealed();
        List<ModelPeer> peers = new ArrayList<>(model.peers());
        for (int i = peers.size() - 1; i > 0; i--) {
            Collections.swap(peers, i, random.nextInt(i + 1));
        }
        for (ModelPeer peer : peers) {
            if (all || !peer.impaired() && core.size() < options.peers / 2 + 1) {
                core.add(peer.id());
            } else {
                rest.add(peer.id());
            }
        }
        rest.removeIf(peer -> random.nextInt(3) == 0 && core.add(peer));
        return new HealthyQuorum(new ArrayList<>(core), options.peers);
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
