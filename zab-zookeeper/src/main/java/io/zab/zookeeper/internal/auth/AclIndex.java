package io.zab.zookeeper.internal.auth;

import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.Id;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The permissions of an ACL by identity and address range. A check then neither scans the entries nor parses them. */
final class AclIndex {
    private final Map<Id, Integer> byId = new HashMap<>();
    private final Map<IpRange, Integer> byRange = new HashMap<>();
    private final int[] prefixLengths;

    AclIndex(List<AclEntry> entries) {
        for (AclEntry entry : entries) {
            int permissions = entry.permissions() & AclEntry.ALL;
            IpRange range = Schemes.rangeOf(entry.id());
            if (range != null) {
                byRange.merge(range, permissions, (a, b) -> a | b);
            } else if (!entry.id().scheme().equals(Schemes.IP)) {
                byId.merge(entry.id(), permissions, (a, b) -> a | b);
            }
            if (entry.id().scheme().equals(Schemes.SASL)) {
                byId.merge(Schemes.SASL_SUPER, permissions, (a, b) -> a | b);
            }
        }
        prefixLengths =
                byRange.keySet().stream().mapToInt(IpRange::bits).distinct().toArray();
    }

    int granted(Identities caller) {
        int granted = 0;
        if (byId.size() < caller.ids().size()) {
            for (Map.Entry<Id, Integer> entry : byId.entrySet()) {
                granted |= caller.has(entry.getKey()) ? entry.getValue() : 0;
            }
        } else {
            for (Id identity : caller.ids()) {
                granted |= byId.getOrDefault(identity, 0);
            }
        }
        for (int bits : prefixLengths) {
            for (IpRange address : caller.addresses()) {
                granted |= byRange.getOrDefault(address.prefix(bits), 0);
            }
        }
        return granted;
    }
}
