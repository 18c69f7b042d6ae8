package io.zab.zookeeper.internal.auth;

import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.Id;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.MalformedException;
import java.util.List;
import java.util.stream.Stream;

/** The identities of a connection at one moment. Each write carries them through the log. */
public record Identities(List<Id> ids) {
    public static final Identities NONE = new Identities(List.of());

    public static Identities read(JuteReader in) throws MalformedException {
        Id[] ids = new Id[in.readCount(2 * Integer.BYTES)];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = Id.read(in);
        }
        return new Identities(List.of(ids));
    }

    public byte[] encode() {
        JuteWriter out = new JuteWriter().writeInt(ids.size());
        ids.forEach(id -> id.writeTo(out));
        return out.finish();
    }

    public Identities with(Id id) {
        return ids.contains(id)
                ? this
                : new Identities(Stream.concat(ids.stream(), Stream.of(id)).toList());
    }

    /** Returns whether the ACL grants any of the permissions. */
    public boolean may(int permissions, Acl acl) {
        return (acl.worldPermissions() & permissions) != 0 || (granted(acl) & permissions) != 0;
    }

    int granted(Acl acl) {
        int granted = acl.worldPermissions();
        for (Id identity : ids) {
            if (identity.scheme().equals(Schemes.SUPER)) {
                return AclEntry.ALL;
            }
            for (AclEntry entry : acl.entries()) {
                if ((entry.permissions() & ~granted) != 0 && Schemes.matches(identity, entry.id())) {
                    granted |= entry.permissions();
                }
            }
        }
        return granted;
    }
}
