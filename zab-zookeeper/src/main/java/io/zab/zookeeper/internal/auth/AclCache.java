package io.zab.zookeeper.internal.auth;

import java.util.HashMap;
import java.util.Map;

/** Lets nodes with equal ACLs share one object. It only saves memory, so it is not part of the replicated state. */
public final class AclCache {
    private static final long BYTES_MAX = 4 << 20;

    private final Map<Acl, Acl> known = new HashMap<>();
    private long bytes;

    public Acl intern(Acl acl) {
        Acl shared = known.get(acl);
        if (shared != null) {
            return shared;
        }
        if (bytes > BYTES_MAX) {
            known.clear();
            bytes = 0;
        }
        known.put(acl, acl);
        bytes += acl.bytes();
        return acl;
    }
}
