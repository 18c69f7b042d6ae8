package io.zab.server.zookeeper.export;

/** ZooKeeper's zxids, which have 32 bits of epoch and 32 bits of counter. */
final class Zxids {
    private Zxids() {}

    /** Returns the zxid that a leader reports before its first transaction. No log holds it. */
    static long startOfEpoch(long epoch) {
        return epoch << 32;
    }

    static boolean isStartOfEpoch(long zxid) {
        return (int) zxid == 0;
    }

    /** Returns whether {@code next} is the first transaction of a later epoch. */
    static boolean beginsLaterEpoch(long last, long next) {
        return next > last && (int) next == 1;
    }

    static String format(long zxid) {
        return "0x" + Long.toHexString(zxid);
    }
}
