package io.zab.zookeeper.internal.connection;

import io.zab.collect.PersistentMap;
import io.zab.zookeeper.internal.auth.Access;
import io.zab.zookeeper.internal.auth.Identities;
import io.zab.zookeeper.internal.auth.Schemes;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.tree.Tree;
import io.zab.zookeeper.internal.tree.ZNode;
import io.zab.zookeeper.internal.tree.ZPaths;
import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.OpCode;
import io.zab.zookeeper.internal.wire.Reply;
import io.zab.zookeeper.internal.wire.Request;
import io.zab.zookeeper.internal.wire.RequestException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Answers reads from the state that the server has reached, and sets their watches. */
final class Reads {
    /** The zxid of an event that {@code setWatches} fires, whose change is not known. */
    private static final long NO_ZXID = -1;

    private static final long PART_BYTES = 81;
    private static final int NAME_BYTES_GUESS = 64;
    private static final int EXPECTED_BYTES_MAX = 64 << 20;

    private final Supplier<State> state;
    private final Watches watches;
    private final Listings listings;

    Reads(Supplier<State> state, Watches watches, Listings listings) {
        this.state = state;
        this.watches = watches;
        this.listings = listings;
    }

    /** Estimates the size of the reply, if the tree stays as it is. */
    int expectedBytes(Request.Read request, long session) {
        Tree tree = state.get().tree();
        long bytes = switch (request) {
            case Request.GetData get -> sizeOf(tree.find(get.path()), ZNode::dataLength);
            case Request.GetChildren get -> sizeOf(tree.find(get.path()), node -> expectedBytesOfKeys(node.children()));
            case Request.GetAcl get ->
                sizeOf(tree.find(get.path()), node -> node.acl().bytes());
            case Request.GetEphemerals _ -> expectedBytesOfKeys(tree.index().ephemeralsOf(session));
            case Request.MultiRead multi ->
                multi.parts().stream()
                        .mapToLong(part -> PART_BYTES + expectedBytes(part, session))
                        .sum();
            case Request.Exists _,
                    Request.CountDescendants _,
                    Request.WhoAmI _,
                    Request.AddWatch _,
                    Request.CheckWatches _,
                    Request.SetWatches _ -> 0;
        };
        return (int) Math.min(EXPECTED_BYTES_MAX, bytes);
    }

    private static long sizeOf(@Nullable ZNode node, ToLongFunction<ZNode> size) {
        return node == null ? 0 : size.applyAsLong(node);
    }

    private static long expectedBytesOfKeys(PersistentMap<String, ?> map) {
        return map.size() == 0
                ? 0
                : (long) map.size()
                        * Math.max(NAME_BYTES_GUESS, map.iterator().next().key().length());
    }

    Reply answer(Request.Read request, Connection connection, long session, Identities caller) {
        try {
            return Reply.of(read(request, connection, session, new Access(caller)));
        } catch (RequestException e) {
            return Reply.failed(e.error());
        }
    }

    private Reply.Body read(Request.Read request, Connection connection, long session, Access access)
            throws RequestException {
        Tree tree = state.get().tree();
        return switch (request) {
            case Request.GetData get -> {
                ZNode node = readable(tree, get.path(), access);
                watchIf(get.watch(), connection, get.path(), Watches.DATA);
                yield out -> node.writeStat(node.writeData(out));
            }
            case Request.Exists exists -> exists(tree, exists, connection, access);
            case Request.GetChildren get -> {
                ZNode node = readable(tree, get.path(), access);
                watchIf(get.watch(), connection, get.path(), Watches.CHILDREN);
                yield out -> writeChildren(get, node, out);
            }
            case Request.GetAcl get -> {
                ZNode node = tree.require(get.path());
                access.require(AclEntry.READ | AclEntry.ADMIN, node.acl());
                List<AclEntry> entries = access.caller().may(AclEntry.ADMIN, node.acl())
                        ? node.acl().entries()
                        : node.acl().masked();
                yield out -> {
                    AclEntry.writeList(entries, out);
                    node.writeStat(out);
                };
            }
            case Request.CountDescendants count -> {
                ZNode node = readable(tree, count.path(), access);
                yield out -> out.writeInt(node.descendants());
            }
            case Request.GetEphemerals get -> ephemerals(tree, session, get.prefix());
            case Request.MultiRead multi -> multiRead(multi, connection, session, access);
            case Request.AddWatch add -> {
                watches.add(connection, add.path(), kindOfMode(add.mode()));
                yield out -> out.writeInt(0);
            }
            case Request.CheckWatches check -> {
                if (!watches.check(connection, check.path(), kindsOfType(check.type()), check.remove())) {
                    throw new RequestException(ErrorCode.NO_WATCHER);
                }
                yield Reply.Body.NONE;
            }
            case Request.SetWatches set -> {
                setWatches(tree, set, connection, access.caller());
                yield Reply.Body.NONE;
            }
            case Request.WhoAmI _ -> whoAmI(access.caller());
        };
    }

    private static ZNode readable(Tree tree, String path, Access access) throws RequestException {
        ZNode node = tree.require(path);
        access.require(AclEntry.READ, node.acl());
        return node;
    }

    private void watchIf(boolean wanted, Connection connection, String path, int kind) {
        if (wanted) {
            watches.add(connection, path, kind);
        }
    }

    private Reply.Body exists(Tree tree, Request.Exists request, Connection connection, Access access)
            throws RequestException {
        if (request.path().indexOf('\0') >= 0) {
            throw new RequestException(ErrorCode.BAD_ARGUMENTS);
        }
        ZNode node = tree.find(request.path());
        if (node != null) {
            access.require(AclEntry.READ, node.acl());
        }
        watchIf(request.watch(), connection, request.path(), Watches.DATA);
        if (node == null) {
            throw new RequestException(ErrorCode.NO_NODE);
        }
        return node::writeStat;
    }

    private void writeChildren(Request.GetChildren request, ZNode node, JuteWriter out) {
        listings.write(request.path(), node, out);
        if (request.withStat()) {
            node.writeStat(out);
        }
    }

    private static Reply.Body ephemerals(Tree tree, long session, String requested) {
        String prefix = requested.isBlank() || requested.strip().equals(ZPaths.ROOT) ? "" : requested;
        List<String> paths = new ArrayList<>();
        for (PersistentMap.Node<String, Boolean> entry :
                tree.index().ephemeralsOf(session).from(prefix)) {
            if (!entry.key().startsWith(prefix)) {
                break;
            }
            paths.add(entry.key());
        }
        return out -> {
            out.writeInt(paths.size());
            paths.forEach(out::writeString);
        };
    }

    /** The parts fail independently. */
    private Reply.Body multiRead(Request.MultiRead multi, Connection connection, long session, Access access) {
        List<Reply.Body> parts = new ArrayList<>();
        for (Request.Read part : multi.parts()) {
            try {
                Reply.Body body = read(part, connection, session, access);
                int opCode = part instanceof Request.GetData ? OpCode.GET_DATA : OpCode.GET_CHILDREN;
                parts.add(out -> Reply.writePart(out, opCode, body));
            } catch (RequestException e) {
                parts.add(out -> Reply.writeFailedPart(out, e.error()));
            }
        }
        return out -> {
            parts.forEach(part -> part.writeTo(out));
            Reply.writeEndOfParts(out);
        };
    }

    private static Reply.Body whoAmI(Identities caller) {
        return out -> {
            out.writeInt(caller.ids().size());
            caller.ids().forEach(id -> out.writeString(id.scheme()).writeString(Schemes.userOf(id)));
        };
    }

    /**
     * Restores the watches of a client that has reconnected. A one-shot watch whose change it missed fires at once, unless
     * the node exists and the client may not read it.
     */
    private void setWatches(Tree tree, Request.SetWatches request, Connection connection, Identities caller) {
        for (String path : request.data()) {
            ZNode node = tree.find(path);
            if (node != null && node.mzxid() <= request.zxid()) {
                watches.add(connection, path, Watches.DATA);
            } else {
                sendMissed(connection, caller, path, node, Change.Type.DATA_CHANGED);
            }
        }
        for (String path : request.exists()) {
            ZNode node = tree.find(path);
            if (node == null) {
                watches.add(connection, path, Watches.DATA);
            } else {
                sendMissed(connection, caller, path, node, Change.Type.CREATED);
            }
        }
        for (String path : request.children()) {
            ZNode node = tree.find(path);
            if (node != null && node.pzxid() <= request.zxid()) {
                watches.add(connection, path, Watches.CHILDREN);
            } else {
                sendMissed(connection, caller, path, node, Change.Type.CHILDREN_CHANGED);
            }
        }
        request.persistent().forEach(path -> watches.add(connection, path, Watches.PERSISTENT));
        request.recursive().forEach(path -> watches.add(connection, path, Watches.RECURSIVE));
    }

    private static void sendMissed(
            Connection connection, Identities caller, String path, @Nullable ZNode node, Change.Type change) {
        if (node == null) {
            connection.send(Output.event(Change.Type.DELETED, path, NO_ZXID));
        } else if (caller.may(AclEntry.READ, node.acl())) {
            connection.send(Output.event(change, path, NO_ZXID));
        }
    }

    private static int kindOfMode(int mode) throws RequestException {
        return switch (mode) {
            case 0 -> Watches.PERSISTENT;
            case 1 -> Watches.RECURSIVE;
            default -> throw new RequestException(ErrorCode.MARSHALLING_ERROR);
        };
    }

    private static int kindsOfType(int type) throws RequestException {
        return switch (type) {
            case 1 -> Watches.CHILDREN;
            case 2 -> Watches.DATA;
            case 3 -> Watches.ANY;
            case 4 -> Watches.PERSISTENT;
            case 5 -> Watches.RECURSIVE;
            default -> throw new RequestException(ErrorCode.MARSHALLING_ERROR);
        };
    }
}
