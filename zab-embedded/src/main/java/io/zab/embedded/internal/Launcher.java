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

    @Override
    public String toString() {
        return label;
    }
}
