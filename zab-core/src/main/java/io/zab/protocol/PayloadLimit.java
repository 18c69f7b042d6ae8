package io.zab.protocol;

import io.zab.PeerId;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The driver's part in the agreement on the cluster's payload limit (rule B12). */
public interface PayloadLimit {
    /** The highest limit. A payload is sent as one frame and must not block a link for longer than a timeout. */
    int BYTES_MAX = 64 << 20;

    /** Returns the limit in the newest sealed configuration, or 0 if there is none. */
    static int sealedIn(List<ConfigurationEntry> configurations) {
        Configuration sealed = SettingsCheck.lastSealed(configurations);
        return sealed == null ? 0 : sealed.payloadBytesMax();
    }

    /** Returns the cluster's limit according to this peer's log, or 0 before the bootstrap. */
    int current();

    /** Sets the request of this process. */
    void request(int bytes);

    /** Sets whether a voter holds a rise back (rule C8). */
    void hold(boolean isHeld);

    /** Reports that this process may submit payloads of this size, even if its settings name a smaller one. */
    void admitUpTo(int bytes);

    /** Reports the request of the process at the other end of a link. */
    void onRequest(PeerId from, long number, int bytes);

    /** Returns a clause that says why the limit cannot rise, or null if this peer knows no reason. */
    @Nullable
    String obstacle();
}
