package io.zab.zookeeper.internal.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A decoded request. Its values are not validated yet. */
public sealed interface Request {
    /** A request that goes through the log. */
    sealed interface Write extends Request {}

    /** A request that the node answers from its own tree and the connection's watches. */
    sealed interface Read extends Request {}

    /** Creates a node. The TTL is -1 unless the operation is {@link OpCode#CREATE_TTL}. */
    record Create(int opCode, String path, byte @Nullable [] data, List<AclEntry> acl, int flags, long ttl)
            implements Write {
        public boolean hasValidFlags() {
            return flags >= 0 && flags <= 6;
        }

        public boolean isEphemeral() {
            return flags == 1 || flags == 3;
        }

        public boolean isSequential() {
            return flags == 2 || flags == 3 || flags == 6;
        }

        boolean hasContainerFlag() {
            return flags == 4;
        }

        public boolean hasTtlFlag() {
            return flags == 5 || flags == 6;
        }
    }

    record Delete(String path, int version) implements Write {}

    record SetData(String path, byte @Nullable [] data, int version) implements Write {}

    record SetAcl(String path, List<AclEntry> acl, int version) implements Write {}

    record Check(String path, int version) implements Write {}

    record Multi(List<Write> parts) implements Write {}

    record Exists(String path, boolean watch) implements Read {}

    record GetData(String path, boolean watch) implements Read {}

    record GetChildren(String path, boolean watch, boolean withStat) implements Read {}

    record GetAcl(String path) implements Read {}

    record CountDescendants(String path) implements Read {}

    record GetEphemerals(String prefix) implements Read {}

    record MultiRead(List<Read> parts) implements Read {}

    record WhoAmI() implements Read {}

    record AddWatch(String path, int mode) implements Read {}

    record CheckWatches(String path, int type, boolean remove) implements Read {}

    record SetWatches(
            long zxid,
            List<String> data,
            List<String> exists,
            List<String> children,
            List<String> persistent,
            List<String> recursive)
            implements Read {}

    record Sync(String path) implements Request {}

    record Auth(String scheme, byte @Nullable [] credentials) implements Request {}

    record SaslToken(byte @Nullable [] token) implements Request {}

    /** Requests whose body is empty or ignored. */
    enum Plain implements Request {
        PING,
        CLOSE_SESSION,
        RECONFIG,
        UNKNOWN
    }
}
