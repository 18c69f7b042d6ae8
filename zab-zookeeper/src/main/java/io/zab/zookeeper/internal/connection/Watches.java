package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The watches of all connections of a node. */
final class Watches {
    static final int DATA = 1;
    static final int CHILDREN = 2;
    static final int PERSISTENT = 4;
    static final int RECURSIVE = 8;
    static final int ANY = DATA | CHILDREN | PERSISTENT | RECURSIVE;

    private static final int PER_CONNECTION_MAX = 2_000_000;
    private static final int WATCH_BYTES = 160;

    /** The kinds of watches that one connection has on one path. The watches of a path form a linked list. */
    static final class Watch {
        final Connection connection;
        final String path;
        int kinds;

        @Nullable
        Watch previous;

        @Nullable
        Watch next;

        Watch(Connection connection, String path) {
            this.connection = connection;
            this.path = path;
        }
    }

    private final Map<String, Watch> byPath = new HashMap<>();
    /** The number of recursive watches by the length of their path. A change looks up only ancestors of these lengths. */
    private final Map<Integer, Integer> recursiveByLength = new HashMap<>();

    private int count;
    private long changes;

    int size() {
        return count;
    }

    int paths() {
        return byPath.size();
    }

    void add(Connection connection, String path, int kind) {
        Watch watch = connection.watches.get(path);
        if (watch == null) {
            if (connection.watches.size() >= PER_CONNECTION_MAX) {
                connection.refuse("it has " + PER_CONNECTION_MAX + " watches. Use a recursive watch instead");
            }
            if (connection.isClosed()) {
                return;
            }
            Watch first = byPath.get(path);
            watch = new Watch(connection, first == null ? path : first.path);
            watch.next = first;
            if (first != null) {
                first.previous = watch;
            }
            byPath.put(watch.path, watch);
            connection.watches.put(watch.path, watch);
            connection.watchBytes += bytesOf(path);
            count++;
        }
        if (kind == RECURSIVE && (watch.kinds & RECURSIVE) == 0) {
            recursiveByLength.merge(path.length(), 1, Integer::sum);
        }
        watch.kinds |= kind;
    }

    /** Returns whether the connection has a watch of any of these kinds, and removes those if asked to. */
    boolean check(Connection connection, String path, int kinds, boolean remove) {
        Watch watch = connection.watches.get(path);
        if (watch == null || (watch.kinds & kinds) == 0) {
            return false;
        }
        if (remove) {
            remove(watch, kinds);
        }
        return true;
    }

    void removeAll(Connection connection) {
        List.copyOf(connection.watches.values()).forEach(watch -> remove(watch, ANY));
    }

    private void remove(Watch watch, int kinds) {
        if ((watch.kinds & kinds & RECURSIVE) != 0) {
            recursiveByLength.computeIfPresent(watch.path.length(), (any, left) -> left == 1 ? null : left - 1);
        }
        watch.kinds &= ~kinds;
        if (watch.kinds != 0) {
            return;
        }
        if (watch.next != null) {
            watch.next.previous = watch.previous;
        }
        if (watch.previous != null) {
            watch.previous.next = watch.next;
        } else if (watch.next != null) {
            byPath.put(watch.path, watch.next);
        } else {
            byPath.remove(watch.path);
        }
        watch.connection.watches.remove(watch.path);
        watch.connection.watchBytes -= bytesOf(watch.path);
        count--;
    }

    private static int bytesOf(String path) {
        return WATCH_BYTES + 2 * path.length();
    }

    /** Sends each connection that watches the change one event, and removes the one-shot watches that it fired. */
    void fire(Change change, long zxid) {
        if (count == 0) {
            return;
        }
        changes++;
        String path = change.path();
        Reply.Body event = Output.event(change.type(), path, zxid);
        int oneShot = switch (change.type()) {
            case CREATED, DATA_CHANGED -> DATA;
            case CHILDREN_CHANGED -> CHILDREN;
            case DELETED -> DATA | CHILDREN;
        };
        boolean recursive = change.type() != Change.Type.CHILDREN_CHANGED;
        fireAt(path, oneShot | PERSISTENT | (recursive ? RECURSIVE : 0), change, event);
        if (recursive && !recursiveByLength.isEmpty()) {
            for (int slash = path.lastIndexOf('/'); slash >= 0; slash = path.lastIndexOf('/', slash - 1)) {
                int length = Math.max(1, slash);
                if (recursiveByLength.containsKey(length)) {
                    fireAt(path.substring(0, length), RECURSIVE, change, event);
                }
            }
        }
    }

    private void fireAt(String path, int kinds, Change change, Reply.Body event) {
        for (Watch watch = byPath.get(path); watch != null; watch = watch.next) {
            if ((watch.kinds & kinds) == 0) {
                continue;
            }
            remove(watch, kinds & (DATA | CHILDREN));
            Connection connection = watch.connection;
            if (connection.lastChange != changes) {
                connection.lastChange = changes;
                if (Objects.requireNonNull(connection.pipeline()).identities().may(AclEntry.READ, change.acl())) {
                    connection.send(event);
                }
            }
        }
    }
}
