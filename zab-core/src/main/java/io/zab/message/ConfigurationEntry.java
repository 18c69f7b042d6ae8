package io.zab.message;

import io.zab.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * A configuration and its position in the log. The zxid identifies it.
 *
 * @param zxid the zxid of the record that holds it
 * @param configuration the configuration
 * @param sealedAt the zxid of its seal, or null if it has none. A seal is durable proof that the configuration is
 *     committed (rule B4)
 */
public record ConfigurationEntry(
        Zxid zxid, Configuration configuration, @Nullable Zxid sealedAt) {
    /** Returns whether the log holds this configuration's seal. */
    public boolean sealed() {
        return sealedAt != null;
    }

    /** Returns a copy that is sealed by the record at {@code at}. */
    public ConfigurationEntry sealedAt(Zxid at) {
        return new ConfigurationEntry(zxid, configuration, at);
    }

    /** Returns this entry as it is after truncating the log to {@code to}, which removes any later seal. */
    public ConfigurationEntry cutAfter(Zxid to) {
        return sealedAt != null && sealedAt.isAfter(to) ? new ConfigurationEntry(zxid, configuration, null) : this;
    }
}
