package io.zab.zookeeper.internal.tree;

import io.zab.collect.PersistentMap;
import io.zab.zookeeper.internal.auth.Acl;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.MalformedException;
import org.jspecify.annotations.Nullable;

/** An immutable node with its subtree. It is not a record, because comparing or printing one would recurse. */
public final class ZNode {
    /** The {@link #lifetime} of a node that stays until it is deleted. */
    public static final long PERSISTENT = 0;
    /** The {@link #lifetime} of a node that goes when its last child does. */
    public static final long CONTAINER = Long.MIN_VALUE;

    public static final long TTL_MILLIS_MAX = (1L << 40) - 1;

    /** The charges are part of the mount's format, because they decide when the tree is full. */
    private static final int NODE_BYTES = 200;

    private static final int INDEX_BYTES = 100;
    private static final PersistentMap<String, ZNode> NO_CHILDREN = PersistentMap.empty();

    /** See {@link NodeData}. */
    private final @Nullable Object data;

    private final Acl acl;
    private final long lifetime;
    private final long czxid;
    private final long ctime;
    private final long mzxid;
    private final long mtime;
    private final long pzxid;
    private final int version;
    private final int aversion;
    private final int childrenCreated;
    private final int descendants;
    private final PersistentMap<String, ZNode> children;

    private ZNode(
            @Nullable Object data,
            Acl acl,
            long lifetime,
            long czxid,
            long ctime,
            long mzxid,
            long mtime,
            long pzxid,
            int version,
            int aversion,
            int childrenCreated,
            int descendants,
            PersistentMap<String, ZNode> children) {
        this.data = data;
        this.acl = acl;
        this.lifetime = lifetime;
        this.czxid = czxid;
        this.ctime = ctime;
        this.mzxid = mzxid;
        this.mtime = mtime;
        this.pzxid = pzxid;
        this.version = version;
        this.aversion = aversion;
        this.childrenCreated = childrenCreated;
        this.descendants = descendants;
        this.children = children.size() == 0 ? NO_CHILDREN : children;
    }

    /** Creates a node without children. */
    public static ZNode of(
            byte @Nullable [] data,
            Acl acl,
            long lifetime,
            long czxid,
            long ctime,
            long mzxid,
            long mtime,
            long pzxid,
            int version,
            int aversion,
            int childrenCreated) {
        return new ZNode(
                NodeData.pack(data),
                acl,
                lifetime,
                czxid,
                ctime,
                mzxid,
                mtime,
                pzxid,
                version,
                aversion,
                childrenCreated,
                0,
                NO_CHILDREN);
    }

    static ZNode created(byte @Nullable [] data, Acl acl, long lifetime, long zxid, long time) {
        return of(data, acl, lifetime, zxid, time, zxid, time, zxid, 0, 0, 0);
    }

    /** Reads what {@link #writeFields} wrote. */
    public static ZNode readFields(JuteReader in, Acl acl) throws MalformedException {
        return of(
                in.readBuffer(),
                acl,
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readInt());
    }

    /** Writes everything but the ACL and the children, for snapshots and imports. */
    public void writeFields(JuteWriter out) {
        writeData(out).writeLong(lifetime);
        out.writeLong(czxid).writeLong(ctime).writeLong(mzxid).writeLong(mtime).writeLong(pzxid);
        out.writeInt(version).writeInt(aversion).writeInt(childrenCreated);
    }

    /** Writes the {@code Stat} that clients see. Its {@code cversion} counts both created and deleted children. */
    public void writeStat(JuteWriter out) {
        out.writeLong(czxid).writeLong(mzxid).writeLong(ctime).writeLong(mtime);
        out.writeInt(version).writeInt(2 * childrenCreated - children.size()).writeInt(aversion);
        out.writeLong(isEphemeral() ? lifetime : 0);
        out.writeInt(dataLength()).writeInt(children.size()).writeLong(pzxid);
    }

    public byte @Nullable [] data() {
        return NodeData.unpack(data);
    }

    public JuteWriter writeData(JuteWriter out) {
        return NodeData.write(data, out);
    }

    public int dataLength() {
        return NodeData.length(data);
    }

    public Acl acl() {
        return acl;
    }

    /** Returns {@link #PERSISTENT}, {@link #CONTAINER}, an ephemeral node's session, or a TTL in negative milliseconds. */
    public long lifetime() {
        return lifetime;
    }

    public boolean isEphemeral() {
        return lifetime > 0;
    }

    /** Returns whether this is a container or TTL node that is due to be deleted. */
    public boolean isReapable(long nowMillis) {
        if (lifetime >= 0 || children.size() > 0) {
            return false;
        }
        return lifetime == CONTAINER ? childrenCreated != 0 : nowMillis - mtime > -lifetime;
    }

    public long czxid() {
        return czxid;
    }

    public long ctime() {
        return ctime;
    }

    public long mtime() {
        return mtime;
    }

    public long mzxid() {
        return mzxid;
    }

    public long pzxid() {
        return pzxid;
    }

    /** Returns the highest zxid in this node's {@code Stat}. */
    public long lastZxid() {
        return Math.max(czxid, Math.max(mzxid, pzxid));
    }

    public int version() {
        return version;
    }

    public int aversion() {
        return aversion;
    }

    public int childrenCreated() {
        return childrenCreated;
    }

    public int descendants() {
        return descendants;
    }

    public PersistentMap<String, ZNode> children() {
        return children;
    }

    /** Returns what this node counts towards the tree's limit. An index holds the whole path unless it is persistent. */
    public long bytes(int nameBytes, int pathBytes) {
        return NODE_BYTES
                + nameBytes
                + dataLength()
                + acl.bytes()
                + (lifetime == PERSISTENT ? 0 : INDEX_BYTES + pathBytes);
    }

    ZNode withData(byte @Nullable [] newData, long zxid, long time) {
        return new ZNode(
                NodeData.pack(newData),
                acl,
                lifetime,
                czxid,
                ctime,
                zxid,
                time,
                pzxid,
                version + 1,
                aversion,
                childrenCreated,
                descendants,
                children);
    }

    ZNode withAcl(Acl newAcl) {
        return new ZNode(
                data,
                newAcl,
                lifetime,
                czxid,
                ctime,
                mzxid,
                mtime,
                pzxid,
                version,
                aversion + 1,
                childrenCreated,
                descendants,
                children);
    }

    /** Replaces the children, and changes no other field of the {@code Stat}. */
    ZNode withChildren(PersistentMap<String, ZNode> newChildren, int newDescendants) {
        return new ZNode(
                data,
                acl,
                lifetime,
                czxid,
                ctime,
                mzxid,
                mtime,
                pzxid,
                version,
                aversion,
                childrenCreated,
                newDescendants,
                newChildren);
    }

    ZNode withCreatedChild(String name, ZNode child, long zxid) {
        return new ZNode(
                data,
                acl,
                lifetime,
                czxid,
                ctime,
                mzxid,
                mtime,
                zxid,
                version,
                aversion,
                childrenCreated + 1,
                descendants + 1,
                children.put(name, child));
    }

    ZNode withDeletedChild(String name, long zxid) {
        return new ZNode(
                data,
                acl,
                lifetime,
                czxid,
                ctime,
                mzxid,
                mtime,
                zxid,
                version,
                aversion,
                childrenCreated,
                descendants - 1,
                children.remove(name));
    }
}
