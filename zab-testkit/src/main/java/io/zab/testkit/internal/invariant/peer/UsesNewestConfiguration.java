package io.zab.testkit.internal.invariant.peer;

import io.zab.Zxid;
import io.zab.message.ConfigurationEntry;
import io.zab.message.StoreOp;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A peer uses the newest configuration and seal in its log, also after a truncation. The commit that a seal proves
 * survives the seal's removal.
 */
final class UsesNewestConfiguration extends PeerInvariant {

    private final Supplier<List<ConfigurationEntry>> reported;
    private long version = -1;

    UsesNewestConfiguration(ProcessState situation, Supplier<List<ConfigurationEntry>> reported) {
        super(situation, "B5");
        this.reported = reported;
    }

    @Override
    void onStore(StoreOp op) {
        if (op instanceof StoreOp.Truncate cut && cut.committed().isBefore(Zxid.min(state.log.sealed(), cut.to()))) {
            throw broken("truncates to %s without recording that %s is committed", cut.to(), state.log.sealed());
        }
    }

    @Override
    void afterRound() {
        if (version == state.log.version()) {
            return;
        }
        version = state.log.version();
        Zxid configuredAt = Zxid.NONE;
        Zxid sealedAt = Zxid.NONE;
        for (ConfigurationEntry entry : reported.get()) {
            configuredAt = entry.zxid();
            sealedAt = Objects.requireNonNullElse(entry.sealedAt(), sealedAt);
        }
        if (!configuredAt.equals(state.log.configuredAt()) || !sealedAt.equals(state.log.sealedAt())) {
            throw broken(
                    "uses a configuration at %s and a seal at %s; its log has them at %s and %s",
                    configuredAt, sealedAt, state.log.configuredAt(), state.log.sealedAt());
        }
    }
}
