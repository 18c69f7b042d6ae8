package io.zab.zookeeper.internal.connection;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Keeps the connections within their memory limit. Of the space that sessions and watches leave, replies may take half
 * and large requests a quarter; further ones wait in line. Watches and events cannot wait, so at the limit they close
 * connections, those without a session first.
 */
final class ClientMemory {
    /** A reply of up to this size never waits in line. */
    static final int SMALL_BYTES = 4 * 1024;

    private static final int SHARE_BYTES_MAX = 256 * 1024;
    /** How long a socket may make no progress while others wait for its memory. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** What one connection is charged, apart from what it shares. */
    static final class Account {
        private long total;
        private long lasting;
        private long output;
        private long sessionless;
        private long reserved;

        long reserved() {
            return reserved;
        }
    }

    final Chunks chunks = new Chunks();
    /** The expected size of the queued reads and their replies. A later write forces those replies out. */
    long expectedBytes;

    private final Frontend server;
    private final Watches watches;
    private final Account sum = new Account();
    /** The connections that have sent no handshake, oldest first. */
    private final Set<Connection> strangers = new LinkedHashSet<>();

    private final Map<Connection, Long> replyLine = new LinkedHashMap<>();
    private final Map<Connection, Long> requestLine = new LinkedHashMap<>();
    private long replyLineMovedAt;

    ClientMemory(Frontend server, Watches watches) {
        this.server = server;
        this.watches = watches;
    }

    // ---- Accounting

    long bytes() {
        return sum.total + chunks.bytes() + watches.bytes();
    }

    private long limit() {
        ServerSettings settings = server.settings();
        return settings.clientBytesMax()
                + Math.max(
                        0,
                        settings.treeBytesLent() - server.state().tree().index().bytes());
    }

    private long bufferSpace() {
        return Math.max(0, limit() - sum.lasting - watches.bytes());
    }

    private long outputBytes() {
        return sum.output + chunks.bytes();
    }

    /** Returns how many unsent bytes a connection may have before its requests wait. */
    int share() {
        long each = bufferSpace() / 8 / Math.max(1, server.connections().size());
        return Math.clamp(each, SMALL_BYTES, SHARE_BYTES_MAX);
    }

    /**
     * Frees the watches of closed connections as far as another session needs it. Returns false if that session would take
     * the space that the present ones need for their requests. Not to be called while watches fire.
     */
    boolean admitSession() {
        while (bufferSpace() < limit() / 8) {
            if (!server.connections().removeClosedWatches()) {
                return false;
            }
        }
        return true;
    }

    void onAccepted(Connection connection) {
        strangers.add(connection);
    }

    void onHandshake(Connection connection) {
        strangers.remove(connection);
    }

    void charge(Connection connection, long lasting, long input, long output) {
        Account account = connection.account;
        addToSum(account, -1);
        Pipeline pipeline = connection.pipeline();
        // Anyone can open a session, so it counts only once its client has the login that the node requires.
        boolean hasSession = pipeline != null && pipeline.isAdmitted();
        account.total = lasting + input + output;
        account.lasting = hasSession ? lasting : 0;
        account.output = hasSession ? output : 0;
        account.sessionless = hasSession ? 0 : account.total;
        addToSum(account, 1);
    }

    private void addToSum(Account account, int sign) {
        sum.total += sign * account.total;
        sum.lasting += sign * account.lasting;
        sum.output += sign * account.output;
        sum.sessionless += sign * account.sessionless;
    }

    void onClosed(Connection connection) {
        charge(connection, 0, 0, 0);
        strangers.remove(connection);
        leaveLines(connection);
    }

    void leaveLines(Connection connection) {
        releaseRequest(connection);
        replyLine.remove(connection);
    }

    // ---- Waiting

    /** Returns false if a reply of any size may be queued now. */
    boolean isScarce() {
        return !replyLine.isEmpty() || outputBytes() + expectedBytes > bufferSpace() / 4;
    }

    /** Returns whether a reply may be queued now. If not, the connection is resumed in its turn. */
    boolean admitReply(Connection connection, long bytes) {
        if (bytes <= SMALL_BYTES || (isNext(replyLine, connection) && replyFits(bytes))) {
            leaveReplyLine(connection);
            return true;
        }
        replyLine.put(connection, bytes);
        return false;
    }

    void leaveReplyLine(Connection connection) {
        if (!replyLine.isEmpty() && replyLine.remove(connection) != null) {
            replyLineMovedAt = server.now();
        }
    }

    private boolean replyFits(long bytes) {
        long space = bufferSpace();
        return outputBytes() + Math.min(bytes, space / 4) <= space / 2;
    }

    /** Reserves space for a whole request, because parts of many could fill the memory and none would complete. */
    void reserveRequest(Connection connection, long bytes) {
        if (requestLine.isEmpty() && requestFits(bytes)) {
            grant(connection, bytes);
        } else {
            requestLine.put(connection, bytes);
        }
    }

    private void grant(Connection connection, long bytes) {
        connection.account.reserved = bytes;
        sum.reserved += bytes;
    }

    void releaseRequest(Connection connection) {
        sum.reserved -= connection.account.reserved;
        connection.account.reserved = 0;
        if (!requestLine.isEmpty()) {
            requestLine.remove(connection);
        }
    }

    private boolean requestFits(long bytes) {
        return sum.reserved == 0 || sum.reserved + bytes <= bufferSpace() / 4;
    }

    boolean isWaiting(Connection connection) {
        return replyLine.containsKey(connection) || requestLine.containsKey(connection);
    }

    private static boolean isNext(Map<Connection, Long> line, Connection connection) {
        return line.isEmpty() || first(line).getKey().equals(connection);
    }

    private static Map.Entry<Connection, Long> first(Map<Connection, Long> line) {
        return line.entrySet().iterator().next();
    }

    /** Resumes the connections whose turn has come. */
    void advanceLines() {
        while (!requestLine.isEmpty() && requestFits(first(requestLine).getValue())) {
            Connection next = first(requestLine).getKey();
            grant(next, first(requestLine).getValue());
            requestLine.remove(next);
            server.connections().resumeLater(next);
        }
        if (!replyLine.isEmpty() && replyFits(first(replyLine).getValue())) {
            server.connections().resumeLater(first(replyLine).getKey());
        }
    }

    // ---- Closing

    /** Closes the connections that keep a line from moving. */
    void tick() {
        if (replyLine.isEmpty()) {
            replyLineMovedAt = server.now();
            if (requestLine.isEmpty()) {
                return;
            }
        }
        for (Connection connection : server.connections().all()) {
            if (!replyLine.isEmpty() && connection.outputStalledFor() >= STALL_NANOS) {
                connection.refuse("it has stopped reading, and other clients wait for its memory");
            } else if (!requestLine.isEmpty() && connection.inputStalledFor() >= STALL_NANOS) {
                connection.refuse("it has stopped within a request, and other clients wait for its memory");
            }
        }
        if (!replyLine.isEmpty() && server.now() - replyLineMovedAt >= 3 * STALL_NANOS) {
            largest(Connection::unsentBytes).refuse("it reads too slowly, and other clients wait for its memory");
        }
    }

    /** Closes connections until the rest fit. Not to be called while watches fire. */
    void enforceLimit() {
        if (bytes() <= server.settings().clientBytesMax() / 2) {
            return;
        }
        long limit = limit();
        while ((bytes() > limit || sum.sessionless > limit / 2)
                && server.connections().size() > 0) {
            if (!server.connections().removeClosedWatches()) {
                closeOne("the connections have reached their limit of " + limit + " bytes, and it has ");
            }
        }
    }

    private void closeOne(String prefix) {
        String advice = ". Raise " + server.host().nameSettings("clientBytesMax or the heap");
        if (sum.sessionless > 0) {
            Connection first = strangers.isEmpty()
                    ? largest(each -> each.account.sessionless)
                    : strangers.iterator().next();
            first.refuse(prefix + "no session or no login" + advice);
        } else if (bufferSpace() < limit() / 16) {
            largest(each -> each.watchBytes + each.account.total).refuse(prefix + "the most watches" + advice);
        } else {
            largest(each -> each.unsentBytes() + each.account.total).refuse(prefix + "the largest backlog" + advice);
        }
    }

    private Connection largest(ToLongFunction<Connection> size) {
        return Collections.max(server.connections().all(), Comparator.comparingLong(size));
    }
}
