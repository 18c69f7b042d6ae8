package io.zab.testkit.internal.exhaustive;

/** The start states of the search, each with the faults and requests allowed from it. */
enum StartState {
    FORMING(12, 2, "three empty directories, all connected; allows one crash") {
        @Override
        PathBuilder lead(TransitionSystem world) {
            return new PathBuilder(world).allUp().allow(Budget.CRASH, 1);
        }
    },
    REQUESTS(7, 2, "an established leader with a request in flight; allows two requests and two crashes") {
        @Override
        PathBuilder lead(TransitionSystem world) {
            PathBuilder path = new PathBuilder(world).allUp().settle();
            return path.allow(Budget.SUBMIT, 1)
                    .take(Choice.Kind.SUBMIT, path.leader() == 1 ? 2 : 1, 0, 0)
                    .allow(Budget.SUBMIT, 2)
                    .allow(Budget.CRASH, 2);
        }
    },
    DISCOVERY(
            7, 2, "the leader has just crashed with a request in flight; allows a crash, a link break and a timeout") {
        @Override
        PathBuilder lead(TransitionSystem world) {
            PathBuilder path = new PathBuilder(world).allUp().settle();
            int leader = path.leader();
            return path.allow(Budget.SUBMIT, 1)
                    .allow(Budget.CRASH, 1)
                    .take(Choice.Kind.SUBMIT, leader, 0, 0)
                    .take(Choice.Kind.SYNC, leader, 0, 0)
                    .take(Choice.Kind.CRASH, leader, 0, 0)
                    .allow(Budget.CRASH, 1)
                    .allow(Budget.BREAK, 1)
                    .allow(Budget.TIMEOUT, 1);
        }
    },
    TWO_LEADERS(6, 2, "two forced candidates and an established leader; allows a forced role, a request and a crash") {
        @Override
        PathBuilder lead(TransitionSystem world) {
            PathBuilder path = new PathBuilder(world).allUp().settle();
            return path.allow(Budget.FORCE_LEADER, 2)
                    .take(Choice.Kind.CANDIDATE, 1, 0, 0)
                    .take(Choice.Kind.CANDIDATE, 2, 0, 0)
                    .allow(Budget.FORCE_LEADER, 1)
                    .allow(Budget.SUBMIT, 1)
                    .allow(Budget.CRASH, 1);
        }
    },
    HAND_OVER(7, 2, "a leadership transfer with a request in flight; allows a request, a crash and a link break") {
        @Override
        PathBuilder lead(TransitionSystem world) {
            PathBuilder path = new PathBuilder(world).allUp().settle();
            int leader = path.leader();
            return path.allow(Budget.SUBMIT, 1)
                    .allow(Budget.TRANSFER, 1)
                    .take(Choice.Kind.SUBMIT, leader == 1 ? 2 : 1, 0, 0)
                    .take(Choice.Kind.TRANSFER, leader, leader == 2 ? 1 : 2, 0)
                    .allow(Budget.SUBMIT, 1)
                    .allow(Budget.CRASH, 1)
                    .allow(Budget.BREAK, 1);
        }
    },
    REBINDING(11, 2, "a follower restarts with a wiped directory; allows a crash and a link break") {
        @Override
        PathBuilder lead(TransitionSystem world) {
            PathBuilder path = new PathBuilder(world).allUp().settle();
            int one = path.leader() == 1 ? 2 : 1;
            return path.allow(Budget.WIPE, 1)
                    .take(Choice.Kind.WIPE, one, 0, 0)
                    .take(Choice.Kind.START, one, 0, 0)
                    .allow(Budget.CRASH, 1)
                    .allow(Budget.BREAK, 1);
        }
    },
    READS(
            5,
            2,
            "a read reply and a request in flight, one request acknowledged, and a forced candidate;"
                    + " allows two reads, a request, a forced role and a link break") {
        @Override
        PathBuilder lead(TransitionSystem world) {
            PathBuilder path = new PathBuilder(world).allUp().settle();
            int leader = path.leader();
            int one = leader == 1 ? 2 : 1;
            int other = other(leader, one);
            return path.allow(Budget.READ, 1)
                    .allow(Budget.SUBMIT, 2)
                    .allow(Budget.FORCE_LEADER, 1)
                    .take(Choice.Kind.READ, other, 0, 0)
                    .deliverAll(other, leader)
                    .deliverAll(leader, one)
                    .deliverAll(one, leader)
                    .take(Choice.Kind.SUBMIT, leader, 0, 0)
                    .take(Choice.Kind.SYNC, leader, 0, 0)
                    .deliverAll(leader, one)
                    .take(Choice.Kind.SYNC, one, 0, 0)
                    .deliverAll(one, leader)
                    .take(Choice.Kind.SUBMIT, one, 0, 0)
                    .take(Choice.Kind.CANDIDATE, one, 0, 0)
                    .allow(Budget.READ, 2)
                    .allow(Budget.SUBMIT, 1)
                    .allow(Budget.FORCE_LEADER, 1)
                    .allow(Budget.BREAK, 1);
        }
    },
    LEFT_BEHIND(
            7,
            2,
            "a leader that has served reads and is unaware of its successor;"
                    + " allows two reads, a request and a link break") {
        @Override
        PathBuilder lead(TransitionSystem world) {
            PathBuilder path = new PathBuilder(world).allUp().settle();
            int leader = path.leader();
            int one = leader == 1 ? 2 : 1;
            int other = other(leader, one);
            return path.allow(Budget.READ, 1)
                    .take(Choice.Kind.READ, leader, 0, 0)
                    .settle()
                    .allow(Budget.FORCE_LEADER, 2)
                    .take(Choice.Kind.CANDIDATE, one, 0, 0)
                    .deliverAll(one, other)
                    .take(Choice.Kind.FOLLOW, other, one, 0)
                    .settleWithout(leader)
                    .allow(Budget.READ, 2)
                    .allow(Budget.SUBMIT, 1)
                    .allow(Budget.BREAK, 1);
        }
    },
    EARLY_COMMIT(
            6,
            2,
            "a follower has committed its request before the leader has; allows a read, a crash and a link break") {
        @Override
        PathBuilder lead(TransitionSystem world) {
            PathBuilder path = new PathBuilder(world).allUp().settle();
            int leader = path.leader();
            int one = leader == 1 ? 2 : 1;
            return path.allow(Budget.SUBMIT, 1)
                    .take(Choice.Kind.SUBMIT, one, 0, 0)
                    .deliverAll(one, leader)
                    .take(Choice.Kind.SYNC, leader, 0, 0)
                    .deliverAll(leader, one)
                    .take(Choice.Kind.SYNC, one, 0, 0)
                    .deliverAll(leader, other(leader, one))
                    .allow(Budget.READ, 1)
                    .allow(Budget.CRASH, 1)
                    .allow(Budget.BREAK, 1);
        }
    },
    GROWING(7, 2, "a sole voter is asked to add its two observers; allows a request and a crash") {
        @Override
        Cluster cluster() {
            return new Cluster(SIZE, 1);
        }

        @Override
        PathBuilder lead(TransitionSystem world) {
            return new PathBuilder(world)
                    .settle()
                    .take(Choice.Kind.CHANGE, 1, Cluster.bit(2) | Cluster.bit(3), 0)
                    .allow(Budget.SUBMIT, 1)
                    .allow(Budget.CRASH, 1);
        }
    },
    REPLACING(
            7,
            1,
            "the leader of two voters is asked to replace itself with an observer;" + " allows a request and a crash") {
        @Override
        Cluster cluster() {
            return new Cluster(SIZE, 2);
        }

        @Override
        PathBuilder lead(TransitionSystem world) {
            PathBuilder path = new PathBuilder(world).settle();
            return path.take(Choice.Kind.CHANGE, path.leader(), Cluster.bit(3), Cluster.bit(path.leader()))
                    .allow(Budget.SUBMIT, 1)
                    .allow(Budget.CRASH, 1);
        }
    },
    READ_IN_CHANGE(7, 2, "the leader of two voters is asked to add an observer; allows a request and a read") {
        @Override
        Cluster cluster() {
            return new Cluster(SIZE, 2);
        }

        @Override
        PathBuilder lead(TransitionSystem world) {
            PathBuilder path = new PathBuilder(world).settle();
            return path.take(Choice.Kind.CHANGE, path.leader(), Cluster.bit(3), 0)
                    .allow(Budget.SUBMIT, 1)
                    .allow(Budget.READ, 1);
        }
    },
    READ_AFTER_WIPE(7, 2, "a follower restarts with a wiped directory; allows a request and a read") {
        @Override
        PathBuilder lead(TransitionSystem world) {
            return REBINDING
                    .lead(world)
                    .allow(Budget.CRASH, 0)
                    .allow(Budget.BREAK, 0)
                    .allow(Budget.SUBMIT, 1)
                    .allow(Budget.READ, 1);
        }
    };

    /** The cluster size. */
    static final int SIZE = 3;

    private final int depth;
    private final int deviations;
    private final String description;

    StartState(int depth, int deviations, String description) {
        this.depth = depth;
        this.deviations = deviations;
        this.description = description;
    }

    Exploration.Bounds bounds() {
        return new Exploration.Bounds(depth, deviations, Long.MAX_VALUE);
    }

    Cluster cluster() {
        return new Cluster(SIZE, SIZE);
    }

    String description() {
        return description;
    }

    /** Builds the path to this state. */
    abstract PathBuilder lead(TransitionSystem world);

    /** Returns the peer that is neither a nor b. */
    private static int other(int a, int b) {
        return 6 - a - b;
    }
}
