package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.internal.connection.Chunks.Chunk;
import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.JuteWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The watches of all connections of a node. A change visits only the watches that it fires. */
final class Watches {
    static final int DATA = 1;
    static final int CHILDREN = 2;
    static final int PERSISTENT = 4;
    static final int RECURSIVE = 8;
    static final int ANY = DATA | CHILDREN | PERSISTENT | RECURSIVE;

    private static final int KINDS = 4;
    private static final int PER_CONNECTION_MAX = 2_000_000;
    /** A change looks up each watched ancestor by its whole path, which costs the square of the depth. */
    private static final int RECURSIVE_DEPTH_MAX = 256;

    /** A path's entry in {@link #byPath}, its array and its string, without the characters. */
    private static final int PATH_BYTES = 116;
    /** A path's entry in the map of a connection. */
    private static final int ENTRY_BYTES = 32;

    private static final int WATCH_BYTES = 40;

    /** One connection's watch of one kind on one path. The watches of a kind and path form a linked list. */
    static final class Watch {
        final Connection connection;
        final String path;
        final int kind;

        @Nullable
        Watch previous;

        @Nullable
        Watch next;

        /** The connection's watch of another kind on this path. */
        @Nullable
        Watch sibling;

        Watch(Connection connection, String path, int kind) {
            this.connection = connection;
            this.path = path;
            this.kind = kind;
        }
    }

    /** The first watch of each kind. */
    private final Map<String, @Nullable Watch[]> byPath = new HashMap<>();
    /** The number of recursive watches by the length of their path. A change looks up only ancestors of these lengths. */
    private final Map<Integer, Integer> recursiveByLength = new HashMap<>();

    private int count;
    private long bytes;
    private long changes;
    /** The frame of the change that is firing, encoded for its first receiver. */
    private @Nullable Chunk event;

    /** Returns the number of watched paths, summed over the connections. */
    int size() {
        return count;
    }

    /** Returns the memory of all watches. It counts each path once. */
    long bytes() {
        return bytes;
    }

    int paths() {
        return byPath.size();
    }

    void add(Connection connection, String path, int kind) {
        if (check(connection, path, kind, false)) {
            return;
        } else if (connection.watches.size() >= PER_CONNECTION_MAX) {
            connection.refuse("it has " + PER_CONNECTION_MAX + " watches. Use a recursive watch instead");
        } else if (kind == RECURSIVE && path.chars().filter(c -> c == '/').count() > RECURSIVE_DEPTH_MAX) {
            connection.refuse(
                    "it set a recursive watch more than " + RECURSIVE_DEPTH_MAX + " levels deep. Watch an ancestor");
        }
        if (connection.isClosed()) {
            return;
        }
        @Nullable Watch[] firsts = byPath.computeIfAbsent(path, _ -> new Watch[KINDS]);
        Watch any = anyOf(firsts);
        Watch watch = new Watch(connection, any == null ? path : any.path, kind);
        watch.next = firsts[slotOf(kind)];
        if (watch.next != null) {
            watch.next.previous = watch;
        }
        firsts[slotOf(kind)] = watch;
        watch.sibling = connection.watches.put(watch.path, watch);
        bytes += WATCH_BYTES + (any == null ? bytesOf(path) : 0);
        if (watch.sibling == null) {
            bytes += ENTRY_BYTES;
            connection.watchBytes += PATH_BYTES + path.length();
            connection.watchesPeak = Math.max(connection.watchesPeak, connection.watches.size());
            count++;
        }
        if (kind == RECURSIVE) {
            recursiveByLength.merge(path.length(), 1, Integer::sum);
        }
    }

    /** Returns whether the connection has a watch of any of these kinds, and removes those if asked to. */
    boolean check(Connection connection, String path, int kinds, boolean remove) {
        boolean found = false;
        for (Watch watch = connection.watches.get(path); watch != null; watch = watch.sibling) {
            if ((watch.kind & kinds) != 0) {
                found = true;
                if (remove) {
                    remove(watch);
                }
            }
        }
        return found;
    }

    /** Removes the connection's watches on up to {@code pathsMax} paths, and returns the number of those paths. */
    int removeSome(Connection connection, int pathsMax) {
        List<String> paths =
                connection.watches.keySet().stream().limit(pathsMax).toList();
        paths.forEach(path -> check(connection, path, ANY, true));
        return paths.size();
    }

    /** Leaves the watch's own links as they are, so that a loop can continue from it. */
    private void remove(Watch watch) {
        if (watch.kind == RECURSIVE) {
            recursiveByLength.computeIfPresent(watch.path.length(), (_, left) -> left == 1 ? null : left - 1);
        }
        if (watch.next != null) {
            watch.next.previous = watch.previous;
        }
        if (watch.previous != null) {
            watch.previous.next = watch.next;
        } else {
            @Nullable Watch[] firsts = Objects.requireNonNull(byPath.get(watch.path));
            firsts[slotOf(watch.kind)] = watch.next;
            if (anyOf(firsts) == null) {
                byPath.remove(watch.path);
                bytes -= bytesOf(watch.path);
            }
        }
        removeFromConnection(watch);
    }

    private void removeFromConnection(Watch watch) {
        Connection connection = watch.connection;
        bytes -= WATCH_BYTES;
        for (Watch other = connection.watches.get(watch.path); other != null; other = other.sibling) {
            if (watch.equals(other.sibling)) {
                other.sibling = watch.sibling;
                return;
            }
        }
        if (watch.sibling != null) {
            connection.watches.put(watch.path, watch.sibling);
        } else {
            connection.watches.remove(watch.path);
            bytes -= ENTRY_BYTES;
            connection.watchBytes -= PATH_BYTES + watch.path.length();
            count--;
        }
    }

    private static int slotOf(int kind) {
        return Integer.numberOfTrailingZeros(kind);
    }

    private static @Nullable Watch anyOf(@Nullable Watch[] firsts) {
        for (Watch first : firsts) {
            if (first != null) {
                return first;
            }
        }
        return null;
    }

    private static int bytesOf(String path) {
        for (int i = 0; i < path.length(); i++) {
            if (path.charAt(i) > 0xff) {
                return PATH_BYTES + 2 * path.length();
            }
        }
        return PATH_BYTES + path.length();
    }

    /** Sends each connection that watches the change one event, and removes the one-shot watches that it fired. */
    void fire(Change change, long zxid) {
        if (count == 0) {
            return;
        }
        changes++;
        String path = change.path();
        int kinds = switch (change.type()) {
            case CREATED, DATA_CHANGED -> DATA | PERSISTENT | RECURSIVE;
            case CHILDREN_CHANGED -> CHILDREN | PERSISTENT;
            case DELETED -> ANY;
        };
        fireAt(path, kinds, change, zxid);
        if ((kinds & RECURSIVE) != 0 && !recursiveByLength.isEmpty()) {
            int slash = 0;
            for (int depth = 0; slash >= 0 && depth <= RECURSIVE_DEPTH_MAX; depth++) {
                int length = Math.max(1, slash);
                if (recursiveByLength.containsKey(length)) {
                    fireAt(path.substring(0, length), RECURSIVE, change, zxid);
                }
                slash = path.indexOf('/', slash + 1);
            }
        }
        event = null;
    }

    private void fireAt(String path, int kinds, Change change, long zxid) {
        @Nullable Watch[] firsts = byPath.get(path);
        for (int slot = 0; firsts != null && slot < KINDS; slot++) {
            for (Watch watch = (kinds & (1 << slot)) == 0 ? null : firsts[slot]; watch != null; watch = watch.next) {
                Connection connection = watch.connection;
                // A closed connection must not cost anything for the further changes of a multi.
                if (watch.kind == DATA || watch.kind == CHILDREN || connection.isClosed()) {
                    remove(watch);
                }
                if (connection.lastChange != changes && !connection.isClosed()) {
                    connection.lastChange = changes;
                    if (Objects.requireNonNull(connection.pipeline())
                            .identities()
                            .may(AclEntry.READ, change.acl())) {
                        connection.sendEvent(eventOf(change, zxid));
                    }
                }
            }
        }
    }

    private Chunk eventOf(Change change, long zxid) {
        if (event == null) {
            JuteWriter frame = new JuteWriter().writeInt(0);
            Output.event(change.type(), change.path(), zxid).writeTo(frame);
            frame.setInt(0, frame.size() - Integer.BYTES);
            event = new Chunk(frame.finish());
        }
        return event;
    }
}
