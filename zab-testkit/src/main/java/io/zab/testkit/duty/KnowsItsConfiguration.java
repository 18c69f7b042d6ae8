package io.zab.testkit.duty;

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
final class KnowsItsConfiguration extends PeerInvariant {

    private final Supplier<List<ConfigurationEntry>> believed;
    private long version = -1;

    KnowsItsConfiguration(Situation situation, Supplier<List<ConfigurationEntry>> believed) {
        super(situation, "B5");
        this.believed = believed;
    }

    @Override
    void stores(StoreOp op) {
        if (op instanceof StoreOp.Truncate cut && cut.committed().isBefore(Zxid.min(it.log.sealed(), cut.to()))) {
            throw broken("truncates to %s without recording that %s is committed", cut.to(), it.log.sealed());
        }
    }

    @Override
    void stays() {
        if (version == it.log.version()) {
            return;
        }
        version = it.log.version();
        Zxid configuredAt = Zxid.NONE;
        Zxid sealedAt = Zxid.NONE;
        for (ConfigurationEntry entry : believed.get()) {
            configuredAt = entry.zxid();
            sealedAt = Objects.requireNonNullElse(entry.sealedAt(), sealedAt);
        }
        if (!configuredAt.equals(it.log.configuredAt()) || !sealedAt.equals(it.log.sealedAt())) {
            throw broken(
                    "uses a configuration at %s and a seal at %s; its log has them at %s and %s",
                    configuredAt, sealedAt, it.log.configuredAt(), it.log.sealedAt());
        }
    }
}
