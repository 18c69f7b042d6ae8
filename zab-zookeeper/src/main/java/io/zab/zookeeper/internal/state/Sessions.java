package io.zab.zookeeper.internal.state;

import io.zab.collect.PersistentMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The immutable table of the open sessions and their owners. An owner is listed while it has a session. */
public record Sessions(PersistentMap<Long, Session> byId, PersistentMap<Long, Owner> owners) {
    static final Sessions NONE = new Sessions(PersistentMap.empty(), PersistentMap.empty());

    /**
     * A session. Its id is the zxid of the record that opened it.
     *
     * @param generation the zxid of the record that last gave it to a connection
     */
    public record Session(long owner, long generation, int timeoutMillis, PasswordHash password) {}

    /**
     * A process that times the clients of its sessions.
     *
     * @param suspicion the zxid of the record since which it is suspected, or 0
     */
    public record Owner(int peer, long suspicion, PersistentMap<Long, Boolean> sessions) {}

    /** Returns the session if it is open and has this generation. */
    public @Nullable Session current(long id, long generation) {
        Session session = byId.get(id);
        return session != null && session.generation() == generation ? session : null;
    }

    /** Returns the zxid of the owner's suspicion, or 0. */
    public long suspicionOf(long owner) {
        Owner found = owners.get(owner);
        return found == null ? 0 : found.suspicion();
    }

    /** Adds or moves a session. This ends a suspicion of its owner, whose timer must not cover the new session. */
    Sessions put(long id, Session session, int peer) {
        Sessions rest = remove(id);
        Owner owner = rest.owners.get(session.owner());
        PersistentMap<Long, Boolean> owned = owner == null ? PersistentMap.empty() : owner.sessions();
        return new Sessions(
                rest.byId.put(id, session), rest.owners.put(session.owner(), new Owner(peer, 0, owned.put(id, true))));
    }

    Sessions remove(long id) {
        Session session = byId.get(id);
        if (session == null) {
            return this;
        }
        Owner owner = Objects.requireNonNull(owners.get(session.owner()));
        Owner rest = new Owner(owner.peer(), owner.suspicion(), owner.sessions().remove(id));
        return new Sessions(
                byId.remove(id),
                rest.sessions().size() == 0 ? owners.remove(session.owner()) : owners.put(session.owner(), rest));
    }

    Sessions withSuspicion(long id, long suspicion) {
        Owner owner = owners.get(id);
        return owner == null
                ? this
                : new Sessions(byId, owners.put(id, new Owner(owner.peer(), suspicion, owner.sessions())));
    }
}
