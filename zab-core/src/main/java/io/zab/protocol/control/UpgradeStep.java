package io.zab.protocol.control;

/**
 * A permanent change that a voter's release asks for, and that has not happened yet.
 *
 * @param mount the mount's id, or {@link #PAYLOAD}
 * @param target the mount's version, or the payload limit in bytes
 * @param held whether the voter holds the step back
 * @param text names the step and what it waits for
 */
public record UpgradeStep(int mount, int target, boolean held, String text) {
    /** Stands for the payload limit. Mount 0 has no versions. */
    static final int PAYLOAD = 0;
}
