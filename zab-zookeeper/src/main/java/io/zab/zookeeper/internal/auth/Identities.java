package io.zab.zookeeper.internal.auth;

import io.zab.zookeeper.internal.wire.Id;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.MalformedException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The identities of a connection at one moment. Each write carries them through the log. */
public final class Identities {
    public static final Identities NONE = new Identities(List.of());

    private record Lookup(Set<Id> ids, List<IpRange> addresses) {}

    private final List<Id> ids;
    /** Built on first use, because the open ACL never needs it. Its fields are final, so a race is harmless. */
    private @Nullable Lookup lookup;

    public Identities(List<Id> ids) {
        this.ids = List.copyOf(ids);
    }

    public static Identities read(JuteReader in) throws MalformedException {
        Id[] ids = new Id[in.readCount(2 * Integer.BYTES)];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = Id.read(in);
        }
        return new Identities(List.of(ids));
    }

    public List<Id> ids() {
        return ids;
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
        return (acl.worldPermissions() & permissions) != 0
                || (acl.granted(this) & permissions) != 0
                || has(Schemes.SUPERUSER);
    }

    boolean has(Id id) {
        return lookup().ids().contains(id);
    }

    List<IpRange> addresses() {
        return lookup().addresses();
    }

    private Lookup lookup() {
        Lookup known = lookup;
        if (known == null) {
            known = new Lookup(
                    new HashSet<>(ids),
                    ids.stream().map(Schemes::rangeOf).filter(Objects::nonNull).toList());
            lookup = known;
        }
        return known;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Identities that && ids.equals(that.ids);
    }

    @Override
    public int hashCode() {
        return ids.hashCode();
    }
}
