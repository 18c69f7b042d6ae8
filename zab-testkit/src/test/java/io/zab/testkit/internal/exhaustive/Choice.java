package io.zab.testkit.internal.exhaustive;

/** Encodes a possible next transition as an int: a kind, two peers a and b, and an argument n. */
final class Choice {
    enum Kind {
        /** The next message from a arrives at b. */
        DELIVER,
        /** An urgent message from a arrives at b ahead of earlier messages. */
        OVERTAKE,
        /** The disk of a syncs all pending operations. */
        SYNC,
        /** Peer a notices that its link to b is broken. Messages in flight to a are lost. */
        NOTICE,
        /** Peers a and b connect. */
        LINK,
        /** A process of a starts. */
        START,
        /** The process of a crashes, and its first n unsynced operations survive. */
        CRASH,
        /** The process of a crashes, and its directory is wiped. */
        WIPE,
        /** The link between a and b breaks. */
        BREAK,
        /** Time passes at a until a timeout has an effect. */
        TIMEOUT,
        SUBMIT,
        READ,
        /** Peer a tries to lead, regardless of the votes. */
        CANDIDATE,
        /** Peer a follows b, regardless of the votes. */
        FOLLOW,
        /** Leader a is asked to transfer leadership to b. */
        TRANSFER,
        /** Leader a is asked to add the voters with the bits b, and to remove those with the bits n. Only start states do that. */
        CHANGE
    }

    private static final Kind[] KINDS = Kind.values();

    private Choice() {}

    static int of(Kind kind, int a, int b, int n) {
        return kind.ordinal() << 16 | a << 12 | b << 8 | n;
    }

    static Kind kind(int choice) {
        return KINDS[choice >>> 16];
    }

    static int a(int choice) {
        return choice >>> 12 & 15;
    }

    /** Returns the peer that the transition affects. */
    static int actor(int choice) {
        return switch (kind(choice)) {
            case DELIVER, OVERTAKE -> b(choice);
            default -> a(choice);
        };
    }

    static int b(int choice) {
        return choice >>> 8 & 15;
    }

    static int n(int choice) {
        return choice & 255;
    }
}
