package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.internal.auth.Logins;
import io.zab.zookeeper.internal.session.Host;
import io.zab.zookeeper.internal.session.Timing;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.PasswordHash;
import io.zab.zookeeper.internal.state.Sessions;
import io.zab.zookeeper.internal.wire.ConnectRequest;
import io.zab.zookeeper.internal.wire.ErrorCode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Opens a session for a new connection, or moves an existing one to it. */
final class Handshakes {
    private static final int QUEUED_MAX = 65_536;

    /** A handshake that has no reply yet. */
    private static final class Handshake {
        final Connection connection;
        final ConnectRequest request;
        final Logins logins;
        final int timeoutMillis;
        final long deadline;
        byte[] password;
        long barrier;
        boolean queued;
        long proposedAt;

        Handshake(Connection connection, ConnectRequest request, Logins logins, int timeoutMillis, long now) {
            this.connection = connection;
            this.request = request;
            this.logins = logins;
            this.timeoutMillis = timeoutMillis;
            this.deadline = now + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
            this.password = request.password();
        }
    }

    private final Frontend server;
    private final Map<Long, Handshake> pending = new LinkedHashMap<>();
    private long lastNumber;

    Handshakes(Frontend server) {
        this.server = server;
    }

    void begin(Connection connection, ConnectRequest request) {
        Timing timing = server.settings().timing();
        long asked = TimeUnit.MILLISECONDS.toNanos(request.timeoutMillis());
        int timeoutMillis = (int)
                TimeUnit.NANOSECONDS.toMillis(Math.max(timing.sessionMin(), Math.min(timing.sessionMax(), asked)));
        Logins logins = new Logins(
                server.settings().credentials(),
                connection.channel.remoteAddress().getAddress());
        String subject = connection.channel.certificateSubject();
        if (subject != null && !logins.addCertificate(subject)) {
            connection.refuse("the subject of its certificate is too long");
        } else if (!server.memory().admitSession()) {
            connection.refuse("the present clients and their watches fill the memory. Raise "
                    + server.host().nameSettings("clientBytesMax or the heap"));
        } else if (server.owner().outbox().queuedForClients() >= QUEUED_MAX) {
            connection.refuse(QUEUED_MAX + " handshakes already wait for the log");
        } else if (request.password().length > ConnectRequest.PASSWORD_BYTES && request.session() != 0) {
            expire(connection, request);
        } else {
            // A long password for a new session is ignored, and must not be retained.
            ConnectRequest kept = request.session() != 0
                    ? request
                    : new ConnectRequest(
                            request.lastZxidSeen(), request.timeoutMillis(), 0, new byte[0], request.hasReadOnlyFlag());
            Handshake handshake = new Handshake(connection, kept, logins, timeoutMillis, server.now());
            if (proceed(++lastNumber, handshake)) {
                pending.put(lastNumber, handshake);
            }
        }
    }

    /** Continues every handshake. To be called on each tick and after each barrier. */
    void proceedAll() {
        pending.entrySet().removeIf(entry -> !proceed(entry.getKey(), entry.getValue()));
    }

    /** Returns whether the handshake is still pending. */
    private boolean proceed(long number, Handshake handshake) {
        Connection connection = handshake.connection;
        ConnectRequest request = handshake.request;
        if (server.state().imports().running() != null) {
            connection.refuse("an import has not finished. If no node is running it, start one with its file");
        }
        // A claim would end the suspicion of an owner that cannot time its sessions.
        if (server.rejectsHandshakes() || server.owner().isInOutage() || server.now() - handshake.deadline >= 0) {
            connection.close("this node is not serving");
        }
        if (connection.isClosed()) {
            return false;
        } else if (handshake.queued
                || server.host().epoch() == 0
                || !server.owner().prepareHandshake()) {
            return true;
        }
        // Only a barrier shows that a session or a zxid does not exist anywhere.
        if (handshake.barrier == 0
                && (request.session() != 0
                        || request.lastZxidSeen() > server.state().zxid())) {
            handshake.barrier = server.owner().barriers().request();
        }
        if (!server.owner().barriers().hasPassed(handshake.barrier)) {
            return true;
        }
        if (request.lastZxidSeen() > server.state().zxid()) {
            connection.refuse(
                    "it has seen zxid 0x" + Long.toHexString(request.lastZxidSeen()) + ", but this cluster is at 0x"
                            + Long.toHexString(server.state().zxid())
                            + ". The client knows another cluster or lost data; restart it");
            return false;
        }
        Sessions.Session session = server.state().sessions().byId().get(request.session());
        if (request.session() != 0
                && (session == null || !session.password().equals(PasswordHash.of(request.password())))) {
            expire(connection, request);
            return false;
        }
        handshake.queued = true;
        server.owner().outbox().send(() -> connection.isClosed() ? null : claim(number, handshake), outcome -> {
            if (outcome != Host.Outcome.APPLIED) {
                connection.close("its handshake could not be proposed");
            }
        });
        return true;
    }

    private Command claim(long number, Handshake handshake) {
        handshake.proposedAt = server.host().leaseNanoTime();
        long owner = server.owner().id();
        if (handshake.request.session() != 0) {
            return new Command.Attach(owner, number, handshake.timeoutMillis, handshake.request.session());
        }
        handshake.password = server.host().randomBytes(ConnectRequest.PASSWORD_BYTES);
        return new Command.Open(
                owner,
                number,
                handshake.timeoutMillis,
                PasswordHash.of(handshake.password),
                server.settings().sessionsMax());
    }

    /** Handles a claim of this owner, once the owner has taken the session over. */
    void onApplied(Command.Claim claim, ErrorCode result) {
        Handshake handshake = pending.remove(claim.handshake());
        if (handshake == null || handshake.connection.isClosed()) {
            return;
        }
        if (result == ErrorCode.SESSION_EXPIRED) {
            expire(handshake.connection, handshake.request);
        } else if (result != ErrorCode.OK) {
            handshake.connection.refuse(
                    server.state().imports().running() != null
                            ? "an import is running"
                            : "the cluster has reached this node's limit of "
                                    + server.settings().sessionsMax() + " sessions. Raise the heap");
        } else {
            long id = claim instanceof Command.Attach attach
                    ? attach.session()
                    : server.state().zxid();
            server.owner().renew(handshake.proposedAt);
            server.connections().onLease();
            handshake.connection.open(
                    Objects.requireNonNull(server.owner().session(id)),
                    handshake.logins,
                    handshake.request.accept(id, handshake.timeoutMillis, handshake.password));
        }
    }

    private static void expire(Connection connection, ConnectRequest request) {
        connection.send(request.expired());
        connection.finish();
    }
}
