package io.zab.recipes.internal.node.gateway;

import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.OverloadedException;
import io.zab.PayloadTooLargeException;
import io.zab.StorageLowException;
import io.zab.concurrent.RelayedLogger;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Link;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.format.command.Command;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.SessionCommand;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.state.Clients;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A server's end of one link. After the {@link Handshake}, it serves the client's commands and read barriers. */
final class Connection implements Gateway.Accepted {
    private static final Logger LOG = RelayedLogger.of(Connection.class);

    /** A client may be this far behind, plus the size of the largest batch of views that it has been sent. */
    private static final int BEHIND_BYTES_MAX = 4 << 20;

    private static final int DESCRIPTION_CHARS_MAX = 200;
    private static final int REFUTE_BYTES_MAX = 64;

    private enum Phase {
        HANDSHAKE,
        ATTACHED,
        CLOSED
    }

    private final Gateway gateway;
    private final RecipeNode node;
    private final RecipeProcess process;
    private final Link link;
    private final Handshake handshake;
    private Phase phase = Phase.HANDSHAKE;
    private int id;
    private long generation;
    private long silentNanos;
    private long largestBatch;
    private long lastCommand;
    private int openCommands;
    private int openBytes;
    private long lastBarrier;
    private long requestBytes;
    private long socketBytes;
    private String declineCause = "";

    Connection(Gateway gateway, Link link) {
        this.gateway = gateway;
        this.node = gateway.node;
        this.process = gateway.process;
        this.link = link;
        this.handshake = new Handshake(gateway, this);
    }

    @Override
    public @Nullable Rights rights() {
        return isAuthenticated() ? caller().rights() : null;
    }

    private boolean isAuthenticated() {
        return handshake.isAuthenticated();
    }

    private Handshake.Caller caller() {
        return handshake.caller();
    }

    Account account() {
        return caller().account();
    }

    Answers answers() {
        return caller().answers();
    }

    Subscriptions subscriptions() {
        return caller().subscriptions();
    }

    boolean isAttached() {
        return phase == Phase.ATTACHED;
    }

    String key() {
        return handshake.key();
    }

    int id() {
        return id;
    }

    @Override
    public void onFrame(byte[] bytes) {
        try {
            if (bytes.length > (isAuthenticated() ? Link.FRAME_BYTES_MAX : Link.HELLO_BYTES_MAX)) {
                throw new IOException("it is too large");
            }
            Frame frame = Frames.decode(bytes);
            process.runLocked(() -> {
                silentNanos = 0;
                if (!handle(frame, bytes.length)) {
                    close(
                            Frame.Reason.MALFORMED,
                            "the frame " + frame.getClass().getSimpleName() + " is out of order or exceeds a limit");
                }
                gateway.accounts.reclaimIfDue();
            });
        } catch (IOException _) {
            process.runLocked(
                    () -> close(Frame.Reason.MALFORMED, "a frame of " + bytes.length + " bytes is malformed"));
        }
    }

    /** Returns false if the frame breaks the protocol. */
    private boolean handle(Frame frame, int bytes) {
        if (phase != Phase.ATTACHED) {
            return phase == Phase.HANDSHAKE && handshake.handle(frame);
        }
        return frame instanceof Frame.FromClient sent
                && switch (sent) {
                    case Frame.Command command -> submit(command);
                    case Frame.Refute(byte[] record) -> bytes <= REFUTE_BYTES_MAX && refute(record);
                    case Frame.Barrier(long number) -> {
                        lastBarrier = Math.max(lastBarrier, number);
                        gateway.awaitBatchedBarrier(this);
                        yield true;
                    }
                    case Frame.Ask ask -> answers().ask(ask, bytes);
                    case Frame.Subscribe subscribe -> subscriptions().add(subscribe, bytes);
                    case Frame.Unsubscribe(long number) -> {
                        subscriptions().remove(number);
                        yield true;
                    }
                    case Frame.Received received -> answers().confirm(received.bytes());
                    case Frame.Hello _, Frame.Attach _ -> false;
                };
    }

    int payloadBytesMax() {
        return process.settings().payloadBytesMax().getAsInt() - ClientCommand.FORWARD_BYTES;
    }

    /** Ends the handshake, and sends all views unless the link has been closed or replaced. */
    void onAttached(int client, long attachedGeneration) {
        id = client;
        generation = attachedGeneration;
        closeIfReplaced();
        if (phase == Phase.CLOSED) {
            return;
        }
        phase = Phase.ATTACHED;
        List<View> all = gateway.publisher.add(this); // Sending may close the link, which removes it again.
        sendVersion();
        Clients clients = node.state().clients();
        long applied = Objects.requireNonNull(clients.get(id)).applied();
        sendViews(all, views -> new Frame.Attached(id, node.state().zxid(), views, applied, clients.resultsOf(id)));
    }

    void sendVersion() {
        if (isAttached()) {
            send(new Frame.Active(node.state().version()));
            gateway.inactive.ifPresent(this::send);
        }
    }

    // ---- Commands

    private boolean submit(Frame.Command frame) {
        long number = frame.number();
        int bytes = frame.record().length;
        Command command = Records.decode(frame.record());
        if (command == null
                || number <= lastCommand
                || openCommands >= ClientCommand.WINDOW
                || openBytes >= Frame.COMMAND_WINDOW_BYTES) {
            return false;
        }
        lastCommand = number;
        CommandRules.Ruling ruling = CommandRules.of(command, caller().rights());
        Refusal denial = ruling.denial();
        if (denial != null) {
            send(new Frame.Reply(number, denial));
            return true;
        }
        openCommands++;
        openBytes += bytes;
        byte[] record =
                Records.encode(new ClientCommand.Forward(id, generation, number, frame.acknowledged(), frame.record()));
        caller().commands().add(new Admission.Proposal(record, ruling.lane(), (result, failure) -> {
            explain(result, explained -> {
                openCommands--;
                openBytes -= bytes;
                reply(number, explained, failure);
            });
        }));
        return true;
    }

    /** Adds the largest user in the client's own namespace to a refusal for memory. The search needs no monitor. */
    private void explain(@Nullable Object result, Consumer<@Nullable Object> then) {
        String namespace = caller().hello().application().namespace();
        boolean searching = result instanceof Refusal refusal
                && refusal.cause() == Refusal.Cause.MEMORY
                && !namespace.isEmpty()
                && process.host().tryDispatchInternal(() -> {
                    Refusal explained = gateway.largestUser.explain(refusal, namespace);
                    process.runLocked(() -> then.accept(explained));
                });
        if (!searching) {
            then.accept(result);
        }
    }

    private void reply(long number, @Nullable Object result, @Nullable Throwable failure) {
        if (result != null && !result.equals(Clients.DETACHED)) {
            send(new Frame.Reply(number, Result.wrap(result)));
        } else if (failure instanceof OverloadedException) {
            reject(number, Frame.Rejection.OVERLOADED, failure);
        } else if (failure instanceof PayloadTooLargeException) {
            reject(number, Frame.Rejection.TOO_LARGE, failure);
        } else if (failure instanceof StorageLowException) {
            reject(number, Frame.Rejection.STORAGE_LOW, failure);
        } else if (failure instanceof NotAppliedException && !(failure instanceof NodeClosedException)) {
            reject(number, Frame.Rejection.OTHER, failure);
        } else {
            // The client's next attach settles the command.
            close(Frame.Reason.UNAVAILABLE, "the server has no outcome for a command");
        }
    }

    private void reject(long number, Frame.Rejection why, Throwable failure) {
        send(new Frame.Rejected(number, why, String.valueOf(failure.getMessage())));
    }

    private boolean refute(byte[] record) {
        if (!(Records.decode(record) instanceof SessionCommand.Refute refute)) {
            return false;
        }
        Session session = node.state().sessions().get(refute.session());
        if (session != null
                && session.peer() == id
                && session.isSuspected()
                && session.suspicion() == refute.suspicion()) {
            gateway.admission.urgently(
                    this,
                    new ClientCommand.Forward(id, generation, ClientCommand.UNORDERED, 0, record),
                    (_, failure) -> {
                        if (failure != null) {
                            close(Frame.Reason.UNAVAILABLE, "the server could not keep the session alive: " + failure);
                        }
                    });
        }
        return true;
    }

    // ---- Read barriers

    /** Returns the completion of a barrier that begins now. It covers no request that arrives later. */
    RecipeHost.Completion onBarrierBegun() {
        long covered = lastBarrier;
        int queries = caller().answers().awaitingBarrier();
        return (reached, failure) -> {
            if (phase == Phase.HANDSHAKE) {
                handshake.onBarrierEnded(reached);
            } else if (isAttached() && failure == null) {
                int window = caller().commands().windowBytes();
                send(new Frame.Passed(covered, node.state().zxid(), payloadBytesMax(), window));
                caller().answers().onBarrierPassed(queries);
            } else if (isAttached()) {
                gateway.awaitBarrier(this);
            }
        };
    }

    // ---- The account

    long requestBytes() {
        return requestBytes;
    }

    /** A negative amount frees memory. Closing frees all of it. */
    void chargeRequests(long bytes) {
        if (phase != Phase.CLOSED) {
            requestBytes += bytes;
            account().chargeRequests(bytes);
        }
    }

    /** Updates the charge for the socket's buffers, and returns it. */
    long chargeSocket() {
        long buffered = link.bufferedBytes();
        chargeRequests(buffered - socketBytes);
        socketBytes = buffered;
        return buffered;
    }

    void dropBuffers() {
        link.abort();
    }

    /** Thousands may be declined at once, so the cause is not repeated. */
    void decline(Question question, String cause) {
        send(new Frame.Declined(question.number, cause.equals(declineCause) ? "" : cause));
        declineCause = cause;
    }

    // ---- Sending and closing

    /** Returns the frame's size. */
    int send(Frame frame) {
        byte[] bytes = Frames.encode(frame);
        if (maySend()) {
            link.send(bytes);
        }
        return bytes.length;
    }

    /** Sends views that the client installs together. */
    void sendViews(List<View> views, Function<List<View>, Frame> last) {
        if (!maySend()) {
            return;
        }
        Iterator<View> rest = limitInlineValues(views).iterator();
        long batch = 0;
        do {
            List<View> part = Frames.nextPart(rest);
            byte[] bytes = Frames.encode(rest.hasNext() ? new Frame.Part(part) : last.apply(part));
            link.send(bytes);
            batch += bytes.length;
        } while (rest.hasNext());
        largestBatch = Math.max(largestBatch, batch);
    }

    /** Many small messages would delay a renewal as a large one does, so the client fetches those beyond a window. */
    private List<View> limitInlineValues(List<View> views) {
        long free = Frame.ANSWER_WINDOW_BYTES - link.queuedBytes();
        List<View> limited = new ArrayList<>(views.size());
        for (View view : views) {
            if (view instanceof View.Taken taken) {
                String trace = node.parts().queues().traces.of(taken.id());
                if (!trace.isEmpty()) {
                    limited.add(new View.Trace(taken.claim(), taken.id(), trace));
                }
                free -= taken.message().value().length + trace.length();
                limited.add(free < 0 ? taken.withoutValue() : taken);
            } else {
                limited.add(view);
            }
        }
        return limited;
    }

    private boolean maySend() {
        if (process.host().isSuspended()) {
            close(Frame.Reason.UNAVAILABLE, "the server is out of service until its state is repaired");
        } else if (link.queuedBytes() > BEHIND_BYTES_MAX + largestBatch) {
            close(Frame.Reason.UNAVAILABLE, "the client reads too slowly");
        }
        return phase != Phase.CLOSED;
    }

    void countSilence(long nanos) {
        long limit = isAttached() ? caller().silenceLimitNanos() : handshake.silenceLimitNanos();
        if (maySend() && silentNanos >= limit) {
            close(Frame.Reason.UNAVAILABLE, "the client was silent for " + limit / 1_000_000 + " ms");
        }
        silentNanos += nanos;
    }

    void recheckToken() {
        if (isAuthenticated()
                && !caller().rights()
                        .equals(gateway.tokens.apply(caller().hello().token()))) {
            close(Frame.Reason.UNAVAILABLE, "the token was changed or removed");
        }
    }

    void closeIfReplaced() {
        if (!node.state().clients().isAttached(id, generation)) {
            close(Frame.Reason.UNAVAILABLE, Clients.DETACHED.message());
        }
    }

    @Override
    public void onClosed(String cause) {
        process.runLocked(() -> close(Frame.Reason.UNAVAILABLE, cause));
    }

    void close(Frame.Reason reason, String why) {
        close(reason, Frame.Obstacle.OTHER, why);
    }

    void close(Frame.Reason reason, Frame.Obstacle obstacle, String why) {
        if (phase == Phase.CLOSED) {
            return;
        }
        LOG.debug("Closing the connection of the client at {}: {}", link.address(), why);
        if (isAttached()) {
            gateway.publisher.remove(this);
            gateway.detach(id, generation);
        }
        phase = Phase.CLOSED;
        if (isAuthenticated()) {
            caller().commands().close();
            answers().close();
            subscriptions().close();
            account().chargeRequests(-requestBytes);
            gateway.accounts.remove(account(), this);
        }
        gateway.admission.cancelUrgent(this);
        gateway.forget(this);
        link.send(Frames.encode(
                isAuthenticated() ? new Frame.Closing(reason, obstacle, why) : new Frame.Bye(reason, why)));
        link.close();
    }

    ClientInfo describe() {
        Frame.Hello hello = caller().hello();
        int claims = node.state().sessions().of(id).stream()
                .mapToInt(session -> node.state().claimIdsOf(session.id()).size())
                .sum();
        String description = hello.description()
                .substring(
                        0, Math.min(DESCRIPTION_CHARS_MAX, hello.description().length()));
        return new ClientInfo(
                id,
                Peers.label(id),
                caller().rights().name(),
                hello.application().name(),
                hello.application().namespace(),
                link.address(),
                description,
                caller().since(),
                claims,
                subscriptions().size());
    }
}
