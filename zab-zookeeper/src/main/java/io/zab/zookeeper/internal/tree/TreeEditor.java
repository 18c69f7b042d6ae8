package io.zab.zookeeper.internal.tree;

import io.zab.collect.PersistentMap;
import io.zab.zookeeper.internal.auth.Access;
import io.zab.zookeeper.internal.auth.Acl;
import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.OpCode;
import io.zab.zookeeper.internal.wire.Reply;
import io.zab.zookeeper.internal.wire.Request;
import io.zab.zookeeper.internal.wire.RequestException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies one record to a tree. The order of the checks decides which error a client gets, and is ZooKeeper's. A failed
 * request leaves the tree as it was.
 */
public final class TreeEditor {
    private static final int ANY_VERSION = -1;
    private static final int SEQUENCE_DIGITS = 10;

    /** The caller of a write, and the limit that its node sets for the tree. */
    public record Caller(long session, Access access, long treeBytesMax) {}

    private record Part(int opCode, Reply.Body body) {}

    /** The parent of consecutive creates. Its ancestors are copied once for all of them. */
    private record OpenParent(String path, ZNode node, int addedChildren) {}

    private final long zxid;
    private final long time;
    private final List<Change> changes = new ArrayList<>(2);
    private Tree tree;
    /** Its new children are in the tree's index, but not yet below its root. Null between requests. */
    private @Nullable OpenParent open;

    private boolean full;

    public TreeEditor(Tree tree, long zxid, long time) {
        this.tree = tree;
        this.zxid = zxid;
        this.time = time;
    }

    public Tree tree() {
        return tree;
    }

    public List<Change> changes() {
        return changes;
    }

    /** Returns whether a write failed because of the tree's limit. */
    public boolean wasFull() {
        return full;
    }

    public Reply write(Request.Write request, Caller caller) {
        if (request instanceof Request.Multi multi) {
            return multi(multi.parts(), caller);
        }
        try {
            Part part = single(request, caller);
            closeParent();
            return Reply.of(part.body());
        } catch (RequestException e) {
            return Reply.failed(e.error());
        }
    }

    public void deleteEphemerals(long session) {
        TreeCursor cursor = new TreeCursor(tree);
        for (PersistentMap.Node<String, Boolean> entry : tree.index().ephemeralsOf(session)) {
            ZNode node = cursor.delete(entry.key(), zxid);
            addDeletion(entry.key(), cursor.parent(), node);
        }
        tree = cursor.finish();
    }

    /** Deletes a container or TTL node, unless it has changed since the leader found it due. */
    public void reap(String path) {
        ZNode node = tree.find(path);
        if (node != null && node.isReapable(time)) {
            remove(path, Objects.requireNonNull(tree.find(ZPaths.parentOf(path))), node);
        }
    }

    /** Encodes each part's result at once. Otherwise the reply would keep every intermediate tree alive. */
    private Reply multi(List<Request.Write> requests, Caller caller) {
        Tree before = tree;
        JuteWriter results = new JuteWriter();
        for (int i = 0; i < requests.size(); i++) {
            try {
                Part part = single(requests.get(i), caller);
                Reply.writePart(results, part.opCode(), part.body());
            } catch (RequestException e) {
                tree = before;
                open = null;
                changes.clear();
                return failedMulti(requests.size(), i, e.error());
            }
        }
        closeParent();
        Reply.writeEndOfParts(results);
        byte[] encoded = results.finish();
        return Reply.of(out -> out.writeRaw(encoded));
    }

    /** The header of a failed multi reports success, and every part is an error. */
    private static Reply failedMulti(int parts, int failed, ErrorCode error) {
        return Reply.of(out -> {
            for (int i = 0; i < parts; i++) {
                Reply.writeFailedPart(
                        out, i < failed ? ErrorCode.OK : i == failed ? error : ErrorCode.RUNTIME_INCONSISTENCY);
            }
            Reply.writeEndOfParts(out);
        });
    }

    private Part single(Request.Write request, Caller caller) throws RequestException {
        if (!(request instanceof Request.Create)) {
            closeParent();
        }
        return switch (request) {
            case Request.Create create -> create(create, caller);
            case Request.SetData set -> {
                ZNode old = checked(set.path(), AclEntry.WRITE, caller);
                requireVersion(old.version(), set.version());
                ZNode node = old.withData(set.data(), zxid, time);
                change(tree.update(set.path(), old, node), caller);
                changes.add(new Change(Change.Type.DATA_CHANGED, set.path(), node.acl()));
                yield new Part(OpCode.SET_DATA, node::writeStat);
            }
            case Request.Delete delete -> {
                delete(delete, caller);
                yield new Part(OpCode.DELETE, Reply.Body.NONE);
            }
            case Request.Check check -> {
                requireVersion(checked(check.path(), AclEntry.READ, caller).version(), check.version());
                yield new Part(OpCode.CHECK, Reply.Body.NONE);
            }
            case Request.SetAcl set -> setAcl(set, caller);
            case Request.Multi _ -> throw new IllegalArgumentException("A multi cannot contain another multi");
        };
    }

    private Part create(Request.Create request, Caller caller) throws RequestException {
        long lifetime = lifetimeOf(request, caller.session());
        require(hasParent(request.path()), ErrorCode.BAD_ARGUMENTS);
        Acl acl = caller.access().resolve(request.acl(), tree.index().acls());
        String parentPath = ZPaths.parentOf(request.path());
        if (open != null && !open.path().equals(parentPath)) {
            closeParent();
        }
        ZNode parent = open == null ? tree.require(parentPath) : open.node();
        caller.access().require(AclEntry.CREATE, parent.acl());
        String path = request.isSequential() ? request.path() + suffix(parent.childrenCreated()) : request.path();
        require(ZPaths.isValid(path), ErrorCode.BAD_ARGUMENTS);
        String name = ZPaths.nameOf(path);
        require(!path.equals(ZPaths.ROOT) && parent.children().get(name) == null, ErrorCode.NODE_EXISTS);
        require(!parent.isEphemeral(), ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
        require(!parentPath.equals(ZPaths.QUOTA), ErrorCode.UNIMPLEMENTED);

        ZNode node = ZNode.created(request.data(), acl, lifetime, zxid, time);
        change(new Tree(tree.root(), tree.index().add(path, node)), caller);
        open = new OpenParent(
                parentPath, parent.withCreatedChild(name, node, zxid), open == null ? 1 : open.addedChildren() + 1);
        changes.add(new Change(Change.Type.CREATED, path, node.acl()));
        changes.add(new Change(Change.Type.CHILDREN_CHANGED, parentPath, parent.acl()));
        if (request.opCode() == OpCode.CREATE) {
            return new Part(OpCode.CREATE, out -> out.writeString(path));
        }
        return new Part(OpCode.CREATE2, out -> node.writeStat(out.writeString(path)));
    }

    private void closeParent() {
        if (open != null) {
            tree = tree.withParent(open.path(), open.node(), open.addedChildren());
            open = null;
        }
    }

    private static long lifetimeOf(Request.Create request, long session) throws RequestException {
        require(request.hasValidFlags(), ErrorCode.BAD_ARGUMENTS);
        if (request.hasTtlFlag() || request.opCode() == OpCode.CREATE_TTL) {
            require(
                    request.hasTtlFlag() && request.ttl() > 0 && request.ttl() <= ZNode.TTL_MILLIS_MAX,
                    ErrorCode.BAD_ARGUMENTS);
            return -request.ttl();
        }
        if (request.opCode() == OpCode.CREATE_CONTAINER) {
            return ZNode.CONTAINER;
        }
        return request.isEphemeral() ? session : ZNode.PERSISTENT;
    }

    private static String suffix(int sequence) {
        String digits = Long.toString(Math.abs((long) sequence));
        String sign = sequence < 0 ? "-" : "";
        return sign + "0".repeat(Math.max(0, SEQUENCE_DIGITS - sign.length() - digits.length())) + digits;
    }

    private void delete(Request.Delete request, Caller caller) throws RequestException {
        String path = request.path();
        require(hasParent(path) && !ZPaths.isBuiltIn(path), ErrorCode.BAD_ARGUMENTS);
        ZNode parent = tree.require(ZPaths.parentOf(path));
        caller.access().require(AclEntry.DELETE, parent.acl());
        ZNode node = tree.require(path);
        requireVersion(node.version(), request.version());
        require(node.descendants() == 0, ErrorCode.NOT_EMPTY);
        remove(path, parent, node);
    }

    private void remove(String path, ZNode parent, ZNode node) {
        tree = tree.delete(path, parent, node, zxid);
        addDeletion(path, parent, node);
    }

    private void addDeletion(String path, ZNode parent, ZNode node) {
        changes.add(new Change(Change.Type.DELETED, path, node.acl()));
        changes.add(new Change(Change.Type.CHILDREN_CHANGED, ZPaths.parentOf(path), parent.acl()));
    }

    private Part setAcl(Request.SetAcl request, Caller caller) throws RequestException {
        require(ZPaths.isValid(request.path()), ErrorCode.BAD_ARGUMENTS);
        Acl acl = caller.access().resolve(request.acl(), tree.index().acls());
        ZNode old = checked(request.path(), AclEntry.ADMIN, caller);
        requireVersion(old.aversion(), request.version());
        ZNode node = old.withAcl(acl);
        change(tree.update(request.path(), old, node), caller);
        return new Part(OpCode.SET_ACL, node::writeStat);
    }

    private ZNode checked(String path, int permission, Caller caller) throws RequestException {
        require(ZPaths.isValid(path), ErrorCode.BAD_ARGUMENTS);
        ZNode node = tree.require(path);
        caller.access().require(permission, node.acl());
        return node;
    }

    /** A full tree still accepts every change that does not make it grow. */
    private void change(Tree changed, Caller caller) throws RequestException {
        full = changed.index().bytes()
                > Math.max(caller.treeBytesMax(), tree.index().bytes());
        require(!full, ErrorCode.SYSTEM_ERROR);
        tree = changed;
    }

    private static boolean hasParent(String path) {
        return path.indexOf('/') >= 0 && path.indexOf('\0') < 0;
    }

    private static void requireVersion(int actual, int expected) throws RequestException {
        require(expected == ANY_VERSION || expected == actual, ErrorCode.BAD_VERSION);
    }

    private static void require(boolean condition, ErrorCode error) throws RequestException {
        if (!condition) {
            throw new RequestException(error);
        }
    }
}
