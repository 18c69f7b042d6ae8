package io.zab.recipes.internal.node.gateway;

import io.zab.Zxid;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.state.Clients;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The server's part of a link's handshake: it checks the token, welcomes the client and proposes its attach. */
final class Handshake {
    private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long STANDBY_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(18);

    /** The part of its lease in which a client that was cut off can still attach again. */
    private static final long MOVE_NANOS = TimeUnit.SECONDS.toNanos(4);

    private enum Phase {
        /** The server awaits the hello. */
        NEW,
        /** The server awaits a barrier, which shows that it has a quorum. */
        AUTHENTICATED,
        /** The server awaits the attach. A standby link may ask for another welcome instead. */
        WELCOMED,
        /** The server has proposed the attach. */
        ATTACHING
    }

    /** What exists once the token is accepted. */
    record Caller(
            Frame.Hello hello,
            Account account,
            Admission.Inlet commands,
            Answers answers,
            Subscriptions subscriptions,
            Instant since) {
        Rights rights() {
            return account.rights;
        }

        /** Returns how long the client may be silent. A slow one keeps its link for most of its lease. */
        long silenceLimitNanos() {
            return Math.max(hello.leaseNanos() / 3, hello.leaseNanos() - MOVE_NANOS);
        }
    }

    private final Gateway gateway;
    private final RecipeProcess process;
    private final Connection connection;
    private volatile @Nullable Caller caller;
    private boolean standby;
    private Phase phase = Phase.NEW;
    private String key = "";

    Handshake(Gateway gateway, Connection connection) {
        this.gateway = gateway;
        this.process = gateway.process;
        this.connection = connection;
    }

    boolean isAuthenticated() {
        return caller != null;
    }

    Caller caller() {
        return Objects.requireNonNull(caller);
    }

    /** Returns the hash that identifies the client; empty until it attaches. */
    String key() {
        return key;
    }

    long silenceLimitNanos() {
        if (standby) {
            return STANDBY_SILENCE_NANOS;
        }
        return isAuthenticated() ? Math.max(HANDSHAKE_NANOS, caller().silenceLimitNanos()) : HANDSHAKE_NANOS;
    }

    /** Returns false if the frame breaks the protocol. */
    boolean handle(Frame frame) {
        if (phase == Phase.NEW && frame instanceof Frame.Hello hello) {
            authenticate(hello);
        } else if (phase == Phase.WELCOMED && frame instanceof Frame.Attach attach) {
            attach(attach);
        } else if (phase == Phase.WELCOMED && standby && frame instanceof Frame.Barrier) {
            phase = Phase.AUTHENTICATED;
            gateway.awaitBatchedBarrier(connection);
        } else {
            return phase == Phase.ATTACHING && frame.equals(new Frame.Barrier(0));
        }
        return true;
    }

    /** Welcomes the client if the barrier has passed. Otherwise only a standby link waits for the next one. */
    void onBarrierEnded(@Nullable Object reached) {
        if (phase != Phase.AUTHENTICATED) {
            return;
        }
        if (reached instanceof Zxid zxid) {
            welcome(Math.max(zxid.value(), gateway.node.state().zxid()));
        } else if (standby) {
            gateway.awaitBarrier(connection);
        } else {
            closeAsNotReady(Objects.requireNonNullElse(process.host().notReadyReason(), "it has no quorum"));
        }
    }

    private void closeAsNotReady(String why) {
        connection.close(Frame.Reason.UNAVAILABLE, Frame.Obstacle.NO_QUORUM, "the server is not ready: " + why);
    }

    private void authenticate(Frame.Hello hello) {
        Rights rights = gateway.tokens.apply(hello.token());
        if (rights == null) {
            connection.close(
                    Frame.Reason.REFUSED,
                    "the server has no such client token. Check zab.token and the server's token file");
            return;
        }
        if (hello.protocol() < Frame.PROTOCOL) {
            connection.close(
                    Frame.Reason.REFUSED,
                    "the client speaks protocol " + hello.protocol() + ", but the server needs protocol "
                            + Frame.PROTOCOL + ". Upgrade the client's zab library");
            return;
        }
        Refusal refusal =
                Checks.first(Frames.checkLease(hello.leaseNanos()), rights.checkApplication(hello.application()));
        if (refusal != null) {
            connection.close(Frame.Reason.REFUSED, refusal.message());
            return;
        }
        Account account = gateway.accounts.of(rights);
        String full = gateway.accounts.makeRoom(account, hello.standby());
        if (full != null) {
            connection.close(Frame.Reason.UNAVAILABLE, full);
            return;
        }
        gateway.accounts.add(account, connection, hello.standby());
        caller = new Caller(
                hello,
                account,
                gateway.admission.new Inlet(connection, account),
                new Answers(gateway, connection, account),
                new Subscriptions(gateway, connection, account),
                Instant.ofEpochMilli(process.host().wallMillis()));
        standby = hello.standby();
        phase = Phase.AUTHENTICATED;
        gateway.awaitBarrier(connection);
    }

    private void welcome(long zxid) {
        String cluster = gateway.clusterId.get();
        if (cluster == null) {
            closeAsNotReady("it is still joining its cluster");
        } else if (process.isActive(Feature.CLIENTS)) {
            phase = Phase.WELCOMED;
            connection.send(new Frame.Welcome(
                    Frame.PROTOCOL,
                    cluster,
                    process.settings().self().value(),
                    zxid,
                    connection.payloadBytesMax(),
                    caller().commands().windowBytes()));
        } else {
            process.host().requestVersion();
            connection.close(
                    Frame.Reason.UNAVAILABLE,
                    process.host().heldUpgrade() == null ? Frame.Obstacle.OTHER : Frame.Obstacle.HELD_UPGRADE,
                    "the cluster cannot serve clients yet, because "
                            + process.host().describeInactiveVersion());
        }
    }

    private void attach(Frame.Attach attach) {
        phase = Phase.ATTACHING;
        standby = false;
        gateway.accounts.remove(caller().account(), connection);
        gateway.accounts.add(caller().account(), connection, false);
        long generation = attach.generation();
        key = hash(attach.secret() + "/" + attach.identity());
        List<String> namespaces = caller().rights().namespaces();
        var command =
                new ClientCommand.Attach(key, generation, namespaces.contains(Rights.ANY) ? List.of() : namespaces);
        gateway.admission.urgently(connection, command, (result, failure) -> {
            if (result instanceof Refusal refusal) {
                connection.close(
                        refusal.equals(Clients.FEWER_NAMESPACES) ? Frame.Reason.NEW_IDENTITY : Frame.Reason.UNAVAILABLE,
                        refusal.message());
            } else if (result instanceof Long client) {
                connection.onAttached(client.intValue(), generation);
            } else {
                connection.close(Frame.Reason.UNAVAILABLE, "the server could not attach the client: " + failure);
            }
        });
    }

    /** The log stores only this hash, so that a reader of the log cannot take a client's place. */
    private static String hash(String secret) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }
}
