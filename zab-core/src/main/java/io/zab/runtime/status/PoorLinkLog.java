package io.zab.runtime.status;

import io.zab.PeerId;
import io.zab.runtime.support.NodeLog;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Warns about each poor link once a minute, and reports when the warnings end. Confined to the protocol thread. */
public final class PoorLinkLog {
    /** What is wrong with a poor link, and what to check. */
    static final String ADVICE = "it loses or delays packets, or is cut although that peer runs. Check the network"
            + " between the two machines for loss, congestion, firewall rules and different MTUs, and check both"
            + " machines for a lack of CPU";

    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final NodeLog log;

    /** An entry stays for a minute, so that a link near the limit is not reported each time that it crosses it. */
    private final Map<PeerId, Long> warnedAt = new HashMap<>();

    public PoorLinkLog(NodeLog log) {
        this.log = log;
    }

    public void update(Set<PeerId> poor, long now) {
        if (poor.isEmpty() && warnedAt.isEmpty()) {
            return;
        }
        for (PeerId peer : Set.copyOf(warnedAt.keySet())) {
            if (now - warnedAt.getOrDefault(peer, now) >= REPEAT_NANOS) {
                warnedAt.remove(peer);
                if (!poor.contains(peer)) {
                    log.info("the link to peer " + peer + " no longer counts as poor");
                }
            }
        }
        for (PeerId peer : poor) {
            if (warnedAt.putIfAbsent(peer, now) == null) {
                log.warn("the link to peer " + peer + " is poor: " + ADVICE, null);
            }
        }
    }
}
