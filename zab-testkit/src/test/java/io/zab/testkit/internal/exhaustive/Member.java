package io.zab.testkit.internal.exhaustive;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.ReadOp;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.protocol.Applier;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeRequest;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.Dropped;
import io.zab.protocol.Effects;
import io.zab.protocol.Mark;
import io.zab.protocol.Outcome;
import io.zab.protocol.ReadRequest;
import io.zab.protocol.TransferRequest;
import io.zab.protocol.WriteRequest;
import io.zab.protocol.peer.Peer;
import io.zab.testkit.internal.invariant.cluster.Predicates;
import io.zab.testkit.internal.model.Mix;
import io.zab.testkit.internal.model.ModelRead;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One machine: a directory and, if running, a process. A step handles one input, runs a round, and immediately performs
 * any applies and reads. Syncs, deliveries and timeouts are separate steps. The search copies a member whenever it
 * branches.
 */
final class Member implements Effects, Applier.Sink {
    /** An outgoing message. */
    record Sending(PeerId to, Message message) {}

    private record Reading(long id, ReadOp op) {}

    private record OneRequest(long number) implements WriteRequest {
        @Override
        public ByteBuffer payload() {
            return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
        }

        @Override
        public long deadlineNanos() {
            return TransitionSystem.NEVER;
        }
    }

    private record OneRead(ModelRead read) implements ReadRequest {
        @Override
        public long deadlineNanos() {
            return TransitionSystem.NEVER;
        }
    }

    private record IndexedRead(OneRead read, Zxid point) {}

    private record TransferTo(PeerId target) implements TransferRequest {}

    private record OneChange(SortedSet<PeerId> added, SortedSet<PeerId> removed) implements ChangeRequest {
        @Override
        public boolean settingsUpdated() {
            return true;
        }

        @Override
        public long deadlineNanos() {
            return TransitionSystem.NEVER;
        }
    }

    private final int id;
    private final Cluster cluster;
    /** Whether pings are sent as real messages. Otherwise both ends of a link hear each other while it is up. */
    private boolean pings;

    private final TreeMap<PeerId, Long> links = new TreeMap<>();
    private final TreeMap<Long, Long> numbered = new TreeMap<>();
    private final TreeSet<Long> open = new TreeSet<>();
    private final ArrayList<Batch> toApply = new ArrayList<>();
    private final ArrayList<Reading> toRead = new ArrayList<>();
    private final ArrayList<IndexedRead> indexedReads = new ArrayList<>();

    private ValueLog log;
    private int directories;
    private int incarnation;
    private int requests;
    private int reads;
    private long digest;
    private long clock = Fingerprint.EPOCH;
    private @Nullable Peer peer;
    private @Nullable Applier applier;
    private @Nullable Opening opening;

    // The output of the current step; empty between steps.
    private ArrayList<Event> events = new ArrayList<>();
    private ArrayList<Sending> sent = new ArrayList<>();
    private ArrayList<PeerId> broken = new ArrayList<>();

    Member(int id, Cluster cluster) {
        this.id = id;
        this.cluster = cluster;
        this.log = new ValueLog(TransitionSystem.storage(id, directories));
    }

    int id() {
        return id;
    }

    long clock() {
        return clock;
    }

    void sendPings() {
        pings = true;
    }

    boolean isAlive() {
        return peer != null;
    }

    ValueLog log() {
        return log;
    }

    Peer peer() {
        if (peer == null) {
            throw new IllegalStateException("peer " + id + " is down");
        }
        return peer;
    }

    private Applier applier() {
        if (applier == null) {
            throw new IllegalStateException("peer " + id + " is down");
        }
        return applier;
    }

    /** Returns what the last process recovered, or null if there has been none. */
    @Nullable
    Opening opening() {
        return opening;
    }

    /** Returns and clears the output of the last step. */
    Done take() {
        Done done = new Done(events, sent, broken);
        events = new ArrayList<>();
        sent = new ArrayList<>();
        broken = new ArrayList<>();
        return done;
    }

    /** The output of a step. */
    record Done(List<Event> events, List<Sending> sent, List<PeerId> broken) {}

    // ---- Steps

    void step(Input input) {
        switch (input) {
            case Input.Crash crash -> {
                log.crash(crash.kept());
                end(false);
                return;
            }
            case Input.Wipe _ -> {
                directories++;
                log = new ValueLog(TransitionSystem.storage(id, directories));
                end(true);
                return;
            }
            case Input.Start _ -> begin();
            case Input.Timeout _ -> advanceTime();
            default -> {
                clock += input instanceof Input.Pass pass ? pass.nanos() : 0;
                peer().tick(clock, TransitionSystem.WALL_MILLIS);
                feed(input);
                peer().endOfInput();
            }
        }
        work();
        events.add(new Event.Says(peer().status()));
    }

    private void begin() {
        incarnation++;
        digest = 0;
        requests = 0;
        reads = 0;
        var recovered = log.recovered();
        var settings = TransitionSystem.settings(id, cluster, incarnation);
        events.add(new Event.Opened(recovered, log.content()));
        opening = Opening.of(recovered, settings.boot());
        applier = new Applier(settings.self(), settings.boot(), null);
        peer = new Peer(settings, DriverSettings.NONE, recovered, this, new ConstantRandom(id * 100L + incarnation));
        Clocks.set(peer, clock);
        peer.start(clock);
        peer.tick(clock, TransitionSystem.WALL_MILLIS);
        peer.endOfInput();
    }

    private void end(boolean wiped) {
        peer = null;
        applier = null;
        links.clear();
        numbered.clear();
        open.clear();
        indexedReads.clear();
        events.add(new Event.Crashed(wiped));
    }

    private void feed(Input input) {
        if (input instanceof Input.Deliver deliver) {
            peer().message(deliver.from(), deliver.link(), deliver.message());
        } else if (input instanceof Input.LinkUp up) {
            links.put(up.peer(), up.link());
            peer().linkUp(
                            up.peer(),
                            up.link(),
                            up.theirs(),
                            cluster.level(),
                            cluster.listedBy(up.peer().value()));
        } else if (input instanceof Input.LinkDown down) {
            links.remove(down.peer());
            peer().linkDown(down.peer(), down.link(), "broken");
        } else if (input instanceof Input.Sync) {
            long number = log.sync(log.pending());
            events.add(new Event.Durable(number));
            peer().stored(number);
        } else if (input instanceof Input.Submit) {
            OneRequest request = new OneRequest(Predicates.request(id, incarnation, requests++));
            open.add(request.number);
            events.add(new Event.Submitted(request.number));
            peer().submit(request);
        } else if (input instanceof Input.Read) {
            OneRead read = new OneRead(new ModelRead(Predicates.request(id, incarnation, reads++), id, null));
            events.add(new Event.ReadAsked(read.read));
            peer().barrier(read);
        } else if (input instanceof Input.Transfer transfer) {
            peer().transfer(new TransferTo(transfer.target()));
        } else if (input instanceof Input.Change change) {
            OneChange request = new OneChange(Cluster.peers(change.added()), Cluster.peers(change.removed()));
            events.add(new Event.ChangeAsked(request));
            peer().change(request);
        } else if (input instanceof Input.Coup forceLeader) {
            if (forceLeader.leader() == null) {
                peer().declareCandidate();
            } else {
                peer().declareFollower(forceLeader.leader());
            }
        }
    }

    /** Does the work of the apply thread and log reads immediately. The search does not vary their timing. */
    private void work() {
        while (!toApply.isEmpty() || !toRead.isEmpty()) {
            for (Reading reading : List.copyOf(toRead)) {
                peer().read(reading.id, log.read(reading.op));
            }
            toRead.clear();
            if (!toApply.isEmpty()) {
                for (Batch batch : List.copyOf(toApply)) {
                    applier().apply(batch, this);
                    events.add(new Event.Applied(batch, digest));
                }
                toApply.clear();
                peer().applied(applier().applied(), applier().own());
            }
            runReads();
            peer().endOfInput();
        }
        runReads();
    }

    private void runReads() {
        for (IndexedRead one : List.copyOf(indexedReads)) {
            if (!applier().applied().isBefore(one.point)) {
                indexedReads.remove(one);
                events.add(new Event.ReadDone(one.read.read, applier().applied()));
                peer().barriersDone(List.of(one.read));
            }
        }
    }

    private void advanceTime() {
        var before = peer().status();
        PeerId silent = before.role() == Role.FOLLOWING ? before.leader() : null;
        for (int i = 0; i < TransitionSystem.ROUNDS_OF_A_TIMEOUT && !hasChanged(); i++) {
            clock += TransitionSystem.TICK_NANOS;
            peer().tick(clock, TransitionSystem.WALL_MILLIS);
            links.forEach((other, link) -> {
                if (!other.equals(silent)) {
                    peer().heard(other, link);
                }
            });
            peer().endOfInput();
            work();
        }
        leaveOutRepetitions();
    }

    private boolean hasChanged() {
        return !broken.isEmpty()
                || events.stream().anyMatch(Event::isRemembered)
                || sent.stream().anyMatch(one -> !isRepeated(one.message));
    }

    private static boolean isRepeated(Message message) {
        return message instanceof Message.Notify || message instanceof Message.Heartbeat;
    }

    /** Keeps only the last of the periodic messages sent to each peer during a timeout. */
    private void leaveOutRepetitions() {
        for (int i = sent.size() - 1; i >= 0; i--) {
            Sending last = sent.get(i);
            int at = i;
            if (isRepeated(last.message)
                    && sent.subList(at + 1, sent.size()).stream()
                            .anyMatch(later ->
                                    later.to.equals(last.to) && later.message.getClass() == last.message.getClass())) {
                sent.remove(at);
            }
        }
    }

    // ---- Effects

    @Override
    public void send(PeerId to, long link, Message message) {
        if (pings || !(message instanceof Message.LinkPing)) {
            events.add(new Event.Sent(to, message));
            sent.add(new Sending(to, message));
        }
    }

    @Override
    public void disconnect(PeerId other, long link, String reason) {
        links.remove(other);
        broken.add(other);
    }

    @Override
    public void store(long number, StoreOp op) {
        events.add(new Event.Asked(number, op));
        log.offer(number, op);
    }

    @Override
    public void read(long read, ReadOp op) {
        toRead.add(new Reading(read, op));
    }

    @Override
    public void apply(Batch batch) {
        events.add(new Event.HandedOver(batch));
        toApply.add(batch);
    }

    @Override
    public void restore(SnapshotHeader header) {
        throw new IllegalStateException("The exhaustive search does not support snapshots: " + header);
    }

    @Override
    public void numbered(WriteRequest request, Zxid incarnation, long sequence) {
        numbered.put(sequence, ((OneRequest) request).number);
    }

    @Override
    public void settle(WriteRequest request, Outcome outcome) {
        long number = ((OneRequest) request).number;
        if (open.remove(number)) {
            events.add(new Event.Settled(number, outcome));
        }
    }

    @Override
    public void transferred(TransferRequest transfer, @Nullable String reason) {}

    @Override
    public void changed(ChangeRequest request, ChangeOutcome outcome) {
        events.add(new Event.Changed(outcome));
    }

    @Override
    public void barrierReached(ReadRequest barrier, Zxid point) {
        OneRead read = (OneRead) barrier;
        events.add(new Event.ReadPointed(read.read, point));
        indexedReads.add(new IndexedRead(read, point));
    }

    @Override
    public void barrierFailed(ReadRequest barrier, Outcome.Cause cause, ReadRequest.Phase phase) {
        indexedReads.removeIf(one -> one.read.equals(barrier));
    }

    @Override
    public void roleChanged(
            Role from, Role to, Reason reason, @Nullable PeerId leader, long epoch, Zxid last, String detail) {
        events.add(new Event.RoleChanged(from, to, reason));
    }

    @Override
    public void step(FailoverStep.Kind kind, @Nullable PeerId other, long epoch, Zxid zxid, String detail) {
        if (kind == FailoverStep.Kind.ESTABLISHED) {
            events.add(new Event.Established(epoch));
        }
    }

    @Override
    public void dropped(PeerId from, Message message, Dropped reason) {}

    @Override
    public void mark(Mark mark) {}

    // ---- Application

    @Override
    public byte[] transaction(int mount, Transaction transaction) {
        digest =
                Mix.in(Mix.in(digest, transaction.payload()), transaction.zxid().value());
        events.add(new Event.Effect(transaction));
        return new byte[0];
    }

    @Override
    public void completed(long sequence, Zxid zxid, @Nullable Object result) {
        Long request = numbered.remove(sequence);
        if (request != null && open.remove(request)) {
            events.add(new Event.Completed(request, zxid));
        }
    }
}
