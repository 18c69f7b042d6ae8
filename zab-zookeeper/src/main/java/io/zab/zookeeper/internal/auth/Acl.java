package io.zab.zookeeper.internal.auth;

import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.Id;
import io.zab.zookeeper.internal.wire.RequestException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable access control list. */
public final class Acl {
    public static final Acl OPEN = new Acl(List.of(new AclEntry(AclEntry.ALL, Schemes.ANYONE)));
    public static final Acl READ_ONLY = new Acl(List.of(new AclEntry(AclEntry.READ, Schemes.ANYONE)));

    /** Bounds what the scheme {@code auth} can expand to. */
    private static final int ENTRIES_MAX = 4096;

    private static final int ENTRY_BYTES = 128;

    private final List<AclEntry> entries;
    private final int worldPermissions;
    private final long bytes;
    private final int hash;

    private Acl(List<AclEntry> entries) {
        this.entries = List.copyOf(entries);
        int world = 0;
        long size = 0;
        for (AclEntry entry : entries) {
            world |= entry.id().equals(Schemes.ANYONE) ? entry.permissions() : 0;
            size += ENTRY_BYTES + entry.id().id().length();
        }
        this.worldPermissions = world;
        this.bytes = size;
        this.hash = this.entries.hashCode();
    }

    /** Returns the list with these entries, without validating them. */
    public static Acl of(List<AclEntry> entries) {
        return entries.equals(OPEN.entries) ? OPEN : new Acl(entries);
    }

    /** Validates the ACL of a request, removes duplicates and replaces {@code auth} with the caller's logins. */
    public static Acl resolve(List<AclEntry> requested, Identities caller) throws RequestException {
        if (requested.equals(OPEN.entries)) {
            return OPEN;
        }
        if (requested.isEmpty() || requested.size() > ENTRIES_MAX) {
            throw new RequestException(ErrorCode.INVALID_ACL);
        }
        List<AclEntry> entries = new ArrayList<>();
        for (AclEntry entry : new LinkedHashSet<>(requested)) {
            int before = entries.size();
            if (entry.id().scheme().equals(Schemes.AUTH)) {
                caller.ids().stream()
                        .filter(Schemes::isLogin)
                        .forEach(login -> entries.add(new AclEntry(entry.permissions(), login)));
            } else if (Schemes.isValid(entry.id())) {
                entries.add(entry);
            }
            if (entries.size() == before || entries.size() > ENTRIES_MAX) {
                throw new RequestException(ErrorCode.INVALID_ACL);
            }
        }
        return of(entries);
    }

    public List<AclEntry> entries() {
        return entries;
    }

    int worldPermissions() {
        return worldPermissions;
    }

    /** Returns what a node with this ACL is charged for it. All nodes share the open ACL, so that is free. */
    public long bytes() {
        return equals(OPEN) ? 0 : bytes;
    }

    /** Returns the entries for a caller that may not see the hashes of digests. */
    public List<AclEntry> masked() {
        return entries.stream()
                .map(entry -> entry.id().scheme().equals(Schemes.DIGEST)
                        ? new AclEntry(entry.permissions(), new Id(Schemes.DIGEST, Schemes.userOf(entry.id()) + ":x"))
                        : entry)
                .toList();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this || (other instanceof Acl that && hash == that.hash && entries.equals(that.entries));
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
