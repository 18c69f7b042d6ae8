package io.zab.benchmarks.zookeeper;

/** Checks the versions of one node that has a single writer, with one request at a time. */
final class Versions {
    private final String path;
    private int version;
    private int uncertain;

    Versions(String path) {
        this.path = path;
    }

    String path() {
        return path;
    }

    synchronized void onWrite(int reported) {
        check(reported, version + 1);
        version = reported;
        uncertain = 0;
    }

    synchronized void onRead(int reported) {
        check(reported, version);
    }

    /** Records a write that lost its connection, and so may have been applied. */
    synchronized void onUncertainWrite() {
        uncertain++;
    }

    private void check(int reported, int lowest) {
        if (reported < lowest || reported > lowest + uncertain) {
            throw new IllegalStateException(path + " has version " + reported + " instead of " + lowest
                    + (uncertain == 0 ? "" : " to " + (lowest + uncertain)));
        }
    }
}
