package io.zab.zookeeper.internal.auth;

import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.RequestException;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks the permissions of one request. It evaluates a long ACL only once, however many parts the request has. */
public final class Access {
    private static final int SHORT_ACL_ENTRIES = 8;

    private final Identities caller;
    private @Nullable Map<Acl, Integer> granted;

    public Access(Identities caller) {
        this.caller = caller;
    }

    public Identities caller() {
        return caller;
    }

    /** Throws unless the ACL grants any of the permissions. */
    public void require(int permissions, Acl acl) throws RequestException {
        if (!may(permissions, acl)) {
            throw new RequestException(ErrorCode.NO_AUTH);
        }
    }

    private boolean may(int permissions, Acl acl) {
        if (acl.entries().size() <= SHORT_ACL_ENTRIES) {
            return caller.may(permissions, acl);
        }
        if (granted == null) {
            granted = new IdentityHashMap<>();
        }
        return (granted.computeIfAbsent(acl, caller::granted) & permissions) != 0;
    }
}
