package io.zab.embedded.internal;

/** The ways to start a node from settings. */
public enum Launcher {
    ZAB("Zab"),
    SPRING("Spring Boot"),
    NODE("the node command"),
    ZOOKEEPER("zookeeper serve");

    private final String label;

    Launcher(String label) {
        this.label = label;
    }

    /** Returns whether zab runs in someone else's process. */
    public boolean isApplication() {
        return this == ZAB || this == SPRING;
    }

    @Override
    public String toString() {
        return label;
    }
}
