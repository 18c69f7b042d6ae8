package io.zab.benchmarks.links;

import java.util.List;
import java.util.Locale;

/** A lasting fault of the leader's links, among three voters on the hosts 0 to 2. Each is a row of the command. */
enum LinkFault {
    CUT("One follower is cut from the leader alone", false),
    LARGE_PACKETS("That link drops packets above 1,400 bytes", false),
    LOSS("The leader's links lose 15% of their packets", true),
    DELAY("The leader's links gain 300 ms each way", true);

    static final List<Integer> VOTERS = List.of(0, 1, 2);

    private final String label;
    private final boolean affectsBothLinks;

    LinkFault(String label, boolean affectsBothLinks) {
        this.label = label;
        this.affectsBothLinks = affectsBothLinks;
    }

    String label() {
        return label;
    }

    /** Returns the voters that do not lead, in the order of their ids. */
    static List<Integer> followers(int leader) {
        return VOTERS.stream().filter(voter -> voter != leader).toList();
    }

    /** Returns the followers whose link is impaired. A single one has the higher id, which would win a tied election. */
    List<Integer> affectedFollowers(int leader) {
        return followers(leader).subList(affectsBothLinks ? 0 : 1, 2);
    }

    /** Returns whether the fault cuts one follower from the leader, entirely or for large packets. */
    boolean cutsFollower() {
        return !affectsBothLinks;
    }

    /** Returns the voters that have a healthy link, so that some choice of leader lets them all write promptly. */
    List<Integer> healthyVoters(int leader) {
        return affectsBothLinks ? followers(leader) : VOTERS;
    }

    void begin(Network network, int leader) throws Exception {
        Impairment impairment = switch (this) {
            case CUT -> Impairment.loss(100);
            case LARGE_PACKETS -> Impairment.packetsUpTo(1_400);
            case LOSS -> Impairment.loss(15);
            case DELAY -> Impairment.delay(300);
        };
        for (int follower : affectedFollowers(leader)) {
            network.impair(leader, follower, impairment);
        }
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
