package io.zab.runtime;

import io.zab.StartException;
import io.zab.VoterMismatchException;
import io.zab.message.BootId;
import io.zab.message.ConfigurationEntry;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.SettingsCheck;
import io.zab.runtime.layout.LayoutFiles;
import io.zab.runtime.mount.UsedInstances;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.disk.ScratchDisk;
import java.util.List;

/** Refuses a start whose state machines or settings do not fit the data directory. */
final class StartRefusals {
    private StartRefusals() {}

    /**
     * Refuses a state machine that has been used, or that would misread the stored commands. Runs before the directory
     * is opened, because even a recovery writes to it.
     */
    static void checkStateMachines(NodeConfig config) {
        String prefix = prefix(config);
        // The claim is released at once. The lasting one needs to know whether the directory has a snapshot.
        UsedInstances.claim(config.stateMachine(), config.mounts(), true, prefix)
                .run();
        if (config.disk() instanceof ScratchDisk) {
            return;
        }
        NodeLog log = new NodeLog(config.cluster(), config.self());
        var files = new LayoutFiles(config.disk(), warning -> log.warn(warning, null));
        String refusal = files.refusal(config.mounts(), "Stop the rollout, and start the previous release");
        if (refusal != null && Stores.hasHistory(config)) {
            throw new StartException(prefix + refusal);
        }
    }

    /** Refuses a random id in a voter's directory, and settings that contradict the stored configurations. */
    static void checkStoredConfigurations(NodeConfig config, BootId boot, List<ConfigurationEntry> stored) {
        if (config.idIsRandom()
                && stored.stream()
                        .anyMatch(entry -> entry.configuration().voters().containsKey(config.self()))) {
            throw Stores.notAnObservers(config);
        }
        PeerSettings settings = config.peerSettings(boot);
        String contradiction = SettingsCheck.contradiction(settings, stored);
        if (contradiction != null) {
            String message = prefix(config) + contradiction;
            var voters = SettingsCheck.otherVoters(settings, stored);
            throw voters == null ? new StartException(message) : new VoterMismatchException(message, voters);
        }
    }

    /** Returns the beginning of a refusal's message. */
    static String prefix(NodeConfig config) {
        return "Cannot start peer " + config.self() + " of cluster \"" + config.cluster() + "\": ";
    }
}
