package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.Outcome;
import io.zab.protocol.ReadRequest;
import io.zab.protocol.TransferRequest;
import io.zab.protocol.WriteRequest;
import io.zab.testkit.internal.invariant.cluster.Predicates;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.ModelRead;
import io.zab.testkit.internal.model.Observer;
import io.zab.testkit.internal.model.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tracks the requests, reads and leadership transfers submitted to a process, and checks that each completes once. */
public final class SimClients {
    private final SimProcess process;
    private final Environment environment;
    private final ModelPeer model;
    private final @Nullable ClientHistory history;
    private final Map<Long, SimRequest> numbered = new LinkedHashMap<>();
    private final List<SimTransfer> transfers = new ArrayList<>();
    private int outstanding;
    private int submitted;
    private int openReads;
    private int reads;

    private record SimTransfer(@Nullable PeerId target) implements TransferRequest {}

    /** A trace detail that is formatted lazily. */
    private record TraceDetail(Object first, String between, Object second) {
        @Override
        public String toString() {
            return first + between + second;
        }
    }

    SimClients(SimProcess process, Environment environment) {
        this.process = process;
        this.environment = environment;
        this.model = process.model();
        this.history = environment.history();
    }

    // ---- Submission

    /** Submits a request. {@code onApplied} receives the zxid at which it is applied. */
    public SimRequest submit(ByteBuffer payload, long number, long deadlineNanos, Consumer<Zxid> onApplied) {
        SimRequest request = new SimRequest(number, payload, deadlineNanos, deadlineNanos - process.clock(), onApplied);
        submitted++;
        outstanding++;
        environment.model().listeners().submitted(model, number);
        if (history != null) {
            history.submitted(number, environment.now());
        }
        process.input(watched -> watched.submit(request));
        return request;
    }

    /** Submits a read, which is linearizable if {@code atLeast} is null. */
    public SimRead read(int client, @Nullable Zxid atLeast, long deadlineNanos, Consumer<Zxid> onApplied) {
        ModelRead asked =
                new ModelRead(Predicates.request(process.id(), process.incarnation(), reads++), client, atLeast);
        SimRead read = new SimRead(asked, deadlineNanos, onApplied);
        openReads++;
        environment.model().listeners().readAsked(model, asked);
        if (history != null && asked.linearizable()) {
            history.readSubmitted(asked.number(), environment.now());
        }
        process.input(quorumPeers -> {
            if (atLeast == null) {
                quorumPeers.peer().barrier(read);
            } else {
                quorumPeers.peer().barrierAt(read, atLeast);
            }
        });
        return read;
    }

    /** Requests a leadership transfer. A null target selects the best one. */
    public void transfer(@Nullable PeerId target) {
        SimTransfer transfer = new SimTransfer(target);
        transfers.add(transfer);
        process.input(watched -> watched.transfer(transfer));
    }

    /** Returns the number of requests submitted. */
    public int submitted() {
        return submitted;
    }

    /** Returns the number of requests without an outcome. */
    public int outstanding() {
        return outstanding;
    }

    /** Returns the number of reads submitted. */
    public int reads() {
        return reads;
    }

    /** Returns the number of reads without an outcome. */
    public int openReads() {
        return openReads;
    }

    /** Returns the number of leadership transfers without an outcome. */
    public int unanswered() {
        return transfers.size();
    }

    // ---- Completion

    void numbered(WriteRequest request, long sequence) {
        numbered.put(sequence, (SimRequest) request);
    }

    void settle(WriteRequest request, Outcome outcome) {
        SimRequest one = (SimRequest) request;
        if (one.complete()) {
            outstanding--;
            switch (outcome) {
                case Outcome.NotApplied failed when failed.cause() == Outcome.Cause.FILES_LOST -> {
                    // RefusesWritesForLostFiles checks this cause.
                }
                case Outcome.NotApplied failed -> requireTrue(failed.cause(), one, one.deadlineNanos());
                case Outcome.Unknown failed -> requireTrue(failed.cause(), one, one.deadlineNanos());
                case Outcome.ResultLost _ -> {}
            }
            environment.note(process.id(), "settle", new TraceDetail(one, " ", outcome), one.number());
            reportOutcome(one, outcome);
            one.failed(outcome);
            if (history != null && outcome instanceof Outcome.NotApplied) {
                history.notApplied(one.number());
            }
        }
    }

    private void reportOutcome(SimRequest request, Outcome outcome) {
        Observer listeners = environment.model().listeners();
        switch (outcome) {
            case Outcome.NotApplied _ -> listeners.notApplied(model, request.number());
            case Outcome.Unknown _ -> listeners.unknown(model, request.number());
            case Outcome.ResultLost _ -> {
                request.resultLost();
                listeners.resultLost(model, request.number());
            }
        }
    }

    /** Called when this process applies one of its own requests. */
    void completed(long sequence, Zxid zxid) {
        SimRequest request = numbered.remove(sequence);
        if (request != null && request.complete()) {
            outstanding--;
            environment.note(process.id(), "applied", request, zxid.value());
            environment.model().listeners().completed(model, request.number(), zxid);
            request.applied(zxid);
            if (history != null) {
                history.applied(request.number(), zxid, environment.now());
            }
        }
    }

    void readIndexed(SimRead read, Zxid point) {
        if (read.read().linearizable()) {
            environment.note(process.id(), "read indexed", new TraceDetail(read, " to ", point), point.value());
            environment.model().listeners().readPointed(model, read.read(), point);
        }
    }

    /**
     * Checks that the reported cause of a failure is true. A client could not tell an early timeout from a real one.
     */
    private void requireTrue(Outcome.Cause cause, Object asked, long deadlineNanos) {
        boolean so = cause == Outcome.Cause.DEADLINE ? process.clock() - deadlineNanos >= 0 : process.isEnding();
        if (!so) {
            throw new Violation(
                    "ClientGuarantees",
                    "L2",
                    model + " failed " + asked + " with cause " + cause + ", which did not occur");
        }
    }

    void readFailed(SimRead read, Outcome.Cause cause, ReadRequest.Phase phase) {
        if (read.complete()) {
            openReads--;
            requireTrue(cause, read, read.deadlineNanos());
            environment.note(process.id(), "read failed", read, phase.ordinal());
            read.failed(cause);
        }
    }

    /** Called when a read runs against the state at {@code seen}. */
    void ran(SimRead read, Zxid seen, Application application) {
        if (read.complete()) {
            openReads--;
            environment.note(process.id(), "read ran", read, seen.value());
            if (!read.renewal) {
                environment.model().listeners().readDone(model, read.read(), seen);
            }
            read.saw(seen);
            if (history != null && application instanceof Register register) {
                history.readCompleted(read.read().number(), register, environment.now());
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    void transferred(TransferRequest transfer, @Nullable String why) {
        if (!transfers.removeIf(each -> each == transfer)) {
            throw new Violation("L2", "core", model + " completed a leadership transfer twice: " + transfer);
        }
        String to = transfer.target() == null ? "any peer" : "peer " + transfer.target();
        environment.note(
                process.id(),
                "transfer",
                "to " + to + (why == null ? " done" : " failed: " + why),
                why == null ? 1 : 0);
    }
}
