package io.zab.protocol;

import io.zab.PeerId;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.FormationId;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks a peer's settings against the configuration that its cluster was bootstrapped with (rule B2).
 *
 * <p>Peers also compare settings when they connect, but that misses a cluster whose peers were all restarted with the
 * same new settings. Only a pinned cluster identity is checked before the seal, because the next bootstrap attempt uses the current settings.
 * At level 2 the listed peers may differ from the voters.
 */
public final class SettingsCheck {
    private SettingsCheck() {}

    /** Describes the mismatch and how to fix it. Returns null if the settings match. */
    public static @Nullable String contradiction(PeerSettings settings, List<ConfigurationEntry> configurations) {
        FormationId pinned = settings.identity().pinned();
        if (pinned != null && !configurations.isEmpty()) {
            FormationId held = configurations.getLast().configuration().formation();
            if (!held.equals(pinned)) {
                return "its data directory belongs to the cluster id " + held + ", but clusterId(...) is " + pinned
                        + ". Correct the setting, or give this node the right directory or an empty one";
            }
        }
        Configuration formed = lastSealed(configurations);
        if (formed == null) {
            return null;
        }
        if (otherVoters(settings, configurations) != null) {
            return "the cluster has the voters " + formed.voters().keySet() + ", but peers(...) lists "
                    + settings.voters() + ", and this node has fixed voters. List those voters, or remove fixedVoters()"
                    + " if they were changed or restored from a backup";
        }
        return null;
    }

    /** Returns the recorded voters if the settings must list them but do not; otherwise null. */
    public static @Nullable Set<PeerId> otherVoters(PeerSettings settings, List<ConfigurationEntry> configurations) {
        Configuration formed = lastSealed(configurations);
        return formed != null
                        && settings.level() == 1
                        && !formed.voters().keySet().equals(settings.voters())
                ? formed.voters().keySet()
                : null;
    }

    /** Returns the newest configuration that has a seal, or null. */
    public static @Nullable Configuration lastSealed(List<ConfigurationEntry> configurations) {
        Configuration formed = null;
        for (ConfigurationEntry entry : configurations) {
            formed = entry.sealed() ? entry.configuration() : formed;
        }
        return formed;
    }
}
