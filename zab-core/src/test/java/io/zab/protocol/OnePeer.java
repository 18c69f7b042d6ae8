package io.zab.protocol;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.BootId;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.Credentials;
import io.zab.message.Ends;
import io.zab.message.FormationId;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.PeerEntry;
import io.zab.message.PeerState;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.RecordKind;
import io.zab.message.Recovered;
import io.zab.message.RequestBlock;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import io.zab.protocol.peer.Peer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One peer under test. The test supplies the other peers' messages, and the peer's effects are recorded in lists.
 * Nothing is durable until {@link #durable()} is called.
 */
public final class OnePeer implements Effects {
    public static final long MS = 1_000_000;
    public static final PeerSettings.Timings TIMINGS = new PeerSettings.Timings(
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Duration.ofMillis(900),
            Duration.ofMillis(500),
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofMillis(25),
            Duration.ofSeconds(1),
            Duration.ofMillis(300));
    public static final FormationId CLUSTER_ID = new FormationId(new UUID(9, 9));

    public record Sent(int to, Message message) {}

    /** A read identified by its name. */
    public record Named(String name, long deadlineNanos) implements ReadRequest {
        @Override
        public String toString() {
            return name;
        }
    }

    public final Peer peer;
    public final List<Sent> sent = new ArrayList<>();
    public final List<StoreOp> ops = new ArrayList<>();
    public final List<Batch> applied = new ArrayList<>();
    public final List<SnapshotHeader> restores = new ArrayList<>();
    public final TreeMap<Long, ReadOp> reads = new TreeMap<>();
    private boolean emptyReads;
    private boolean recordsPings;
    public final List<String> settled = new ArrayList<>();
    public final List<String> transferred = new ArrayList<>();
    public final List<String> numbered = new ArrayList<>();
    public final List<String> barriers = new ArrayList<>();
    public final List<Reason> reasons = new ArrayList<>();
    public final List<Dropped> dropped = new ArrayList<>();
    public final List<Integer> disconnected = new ArrayList<>();
    public final List<Mark> marks = new ArrayList<>();
    private final TreeMap<Integer, Long> links = new TreeMap<>();
    private final int self;
    private final int level;
    private final TreeSet<PeerId> voters = new TreeSet<>();
    private long now = MS;
    private long asked;
    private long durable;
    private long linkNumbers;

    public OnePeer(int self, int size, Recovered recovered) {
        this(self, size, recovered, PeerSettings.Limits.defaults());
    }

    public OnePeer(int self, int size, Recovered recovered, PeerSettings.Limits limits) {
        this(self, size, recovered, limits, 1);
    }

    public OnePeer(int self, int size, Recovered recovered, PeerSettings.Limits limits, int level) {
        this(self, size, recovered, limits, level, IdentitySettings.NONE);
    }

    public OnePeer(
            int self, int size, Recovered recovered, PeerSettings.Limits limits, int level, IdentitySettings identity) {
        this(self, size, recovered, limits, level, identity, DriverSettings.NONE, TIMINGS);
    }

    public OnePeer(int self, int size, Recovered recovered, int level, DriverSettings driver) {
        this(self, size, recovered, PeerSettings.Limits.defaults(), level, IdentitySettings.NONE, driver, TIMINGS);
    }

    public OnePeer(
            int self,
            int size,
            Recovered recovered,
            PeerSettings.Limits limits,
            int level,
            IdentitySettings identity,
            DriverSettings driver,
            PeerSettings.Timings timings) {
        this.level = level;
        this.self = self;
        for (int i = 1; i <= size; i++) {
            voters.add(PeerId.of(i));
        }
        PeerSettings settings =
                new PeerSettings(PeerId.of(self), voters, 0, boot(self), 1 << 20, timings, limits, level, identity);
        peer = new Peer(settings, driver, recovered, this, new SplittableRandom(1));
        peer.start(now);
        round(1);
    }

    // ---- values

    public static StorageId storage(int id) {
        return new StorageId(new UUID(7, id));
    }

    public static BootId boot(int id) {
        return new BootId(new UUID(8, id));
    }

    /** Registers {@link #storage(int)} for voters 1 to {@code size}. */
    public static Configuration configuration(int size) {
        TreeMap<PeerId, StorageId> bound = new TreeMap<>();
        for (int i = 1; i <= size; i++) {
            bound.put(PeerId.of(i), storage(i));
        }
        return new Configuration(CLUSTER_ID, bound, 1 << 20);
    }

    /** A directory of a cluster bootstrapped in epoch 1 (epoch record 1:0, seal 1:1), with these epoch ends. */
    public static Recovered formed(int self, int size, Promise promise, String... ends) {
        return new Recovered(
                storage(self),
                promise,
                null,
                range(ends),
                List.of(new ConfigurationEntry(Zxid.of(1, 0), configuration(size), Zxid.of(1, 1))));
    }

    public static Promise promise(long epoch, int leader) {
        return new Promise(epoch, PeerId.of(leader));
    }

    public static HistoryRange range(String... ends) {
        return new HistoryRange(Zxid.NONE, Ends.parse("0:0 " + String.join(" ", ends)));
    }

    public static Batch batch(String previous, String first, String... texts) {
        BatchBuilder builder = new BatchBuilder(Zxid.parse(previous), Zxid.parse(first), 0, 0);
        if (texts.length == 0) {
            builder.add(RecordKind.EPOCH, ByteBuffer.allocate(0));
        } else {
            RequestBlock.Builder block = new RequestBlock.Builder(64);
            for (int i = 0; i < texts.length; i++) {
                block.add(RecordKind.TRANSACTION, 0, 1, 1, i + 1, bytes(texts[i]));
            }
            builder.add(block.build());
        }
        return builder.build();
    }

    public static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    public Message.Notify notify(
            int from, PeerState state, String last, @Nullable Integer vote, @Nullable Integer leader, long epoch) {
        return new Message.Notify(
                state,
                new Credentials(Zxid.parse(last), 0, PeerId.of(from)),
                vote == null ? null : PeerId.of(vote),
                state == PeerState.LOOKING,
                voters,
                leader == null ? null : PeerId.of(leader),
                epoch,
                Place.NONE);
    }

    /** A notification from a looking non-candidate that hears all peers and reports commit point {@code committed}. */
    public Message.Notify notifyWithCommit(int from, String last, String committed) {
        return new Message.Notify(
                PeerState.LOOKING,
                new Credentials(Zxid.parse(last), 0, PeerId.of(from)),
                null,
                false,
                voters,
                null,
                0,
                new Place(Zxid.parse(committed), 0));
    }

    // ---- inputs

    public OnePeer linkUp(int id) {
        return linkUp(id, storage(id));
    }

    /** Connects a peer whose process started with an empty directory. */
    public OnePeer linkUp(int id, StorageId storage) {
        return linkUp(id, new Opening(storage, boot(id), Promise.NONE, Zxid.NONE));
    }

    public OnePeer linkUp(int id, Opening theirs) {
        return linkUp(id, theirs, voters);
    }

    /** Connects a peer with its own list. It is dial-only unless it lists itself. */
    public OnePeer linkUp(int id, Opening theirs, SortedSet<PeerId> listed) {
        links.put(id, ++linkNumbers);
        peer.linkUp(PeerId.of(id), linkNumbers, theirs, level, listed);
        return this;
    }

    public OnePeer requestsPayloadLimit(int id, int bytes) {
        peer.payloadLimit().onRequest(PeerId.of(id), links.get(id), bytes);
        return this;
    }

    public OnePeer wantsCommittedBatches(int id) {
        peer.allowCommittedBatches(PeerId.of(id), links.get(id));
        return this;
    }

    public OnePeer linkDown(int id) {
        peer.linkDown(PeerId.of(id), links.remove(id), "cut");
        return this;
    }

    public OnePeer receive(int from, Message message) {
        peer.message(PeerId.of(from), links.get(from), message);
        return this;
    }

    public OnePeer durable() {
        if (durable < asked) {
            durable = asked;
            peer.stored(durable);
        }
        return this;
    }

    public OnePeer durableThrough(long operation) {
        durable = operation;
        peer.stored(operation);
        return this;
    }

    public long asked() {
        return asked;
    }

    public long now() {
        return now;
    }

    /** Runs one driver round, {@code millis} later. */
    public OnePeer round(long millis) {
        now += millis * MS;
        while (emptyReads && !reads.isEmpty()) {
            answer(new ReadResult.Batches(List.of()));
        }
        peer.tick(now, now / MS);
        peer.endOfInput();
        return this;
    }

    /** Runs a round {@code micros} later, which is a short one if the peer allows that. Returns whether it did. */
    public boolean shortRoundIfSteady(long micros) {
        now += micros * 1_000;
        peer.tick(now, now / MS);
        boolean steady = peer.isSteady();
        if (steady) {
            peer.endShortRound();
        } else {
            peer.endOfInput();
        }
        return steady;
    }

    /** Runs rounds of 10 ms, in each of which the peers in {@code heard} are heard from. */
    public OnePeer pass(long millis, int... heard) {
        for (long passed = 0; passed < millis; passed += 10) {
            for (int id : heard) {
                peer.heard(PeerId.of(id), links.get(id));
            }
            round(10);
        }
        return this;
    }

    public OnePeer appliedUpTo(String zxid, @Nullable PeerEntry own) {
        peer.applied(Zxid.parse(zxid), own);
        return this;
    }

    /** Makes the disk answer every read at once with no batches. An unanswered read would count as a disk stall. */
    public OnePeer withEmptyReads() {
        emptyReads = true;
        return this;
    }

    /** Adds the pings to {@link #sent} from now on. */
    public OnePeer withPings() {
        recordsPings = true;
        return this;
    }

    public OnePeer answer(ReadResult result) {
        peer.read(reads.pollFirstEntry().getKey(), result);
        return this;
    }

    public LocalCluster.TextRequest propose(String text) {
        return propose(text, now + 60_000 * MS);
    }

    public LocalCluster.TextRequest propose(String text, long deadline) {
        LocalCluster.TextRequest request = new LocalCluster.TextRequest(text, deadline);
        peer.submit(request);
        return request;
    }

    public ReadRequest barrier(String name) {
        return barrier(name, now + 60_000 * MS);
    }

    public ReadRequest barrier(String name, long deadline) {
        ReadRequest barrier = new Named(name, deadline);
        peer.barrier(barrier);
        return barrier;
    }

    // ---- entering a role

    /** Follows the established {@code leader} and durably accepts {@code epoch}. Returns the session number. */
    public long followingIn(int leader, long epoch) {
        linkUp(leader);
        receive(leader, notify(leader, PeerState.LEADING_ESTABLISHED, "0:0", null, leader, epoch));
        long session = only(Message.FollowerInfo.class).session();
        receive(leader, new Message.NewEpoch(session, epoch)).durable();
        return session;
    }

    /** The {@code FollowerInfo} of a follower in this cluster. */
    public static Message.FollowerInfo info(long session, Promise promise, String last) {
        return new Message.FollowerInfo(session, promise, Zxid.parse(last), CLUSTER_ID, false);
    }

    /**
     * Leads with a durably accepted epoch. The followers join with the same state as this peer and use their ids as
     * session numbers.
     */
    public OnePeer leading(int... followers) {
        Promise promised = promise(peer.status().promisedEpoch(), self);
        String last = peer.status().last().toString();
        for (int follower : followers) {
            linkUp(follower);
        }
        peer.declareCandidate();
        round(1);
        for (int follower : followers) {
            receive(follower, info(follower, promised, last));
        }
        return durable();
    }

    /** As {@link #leading}, but established: the followers had the same log and now hold the epoch record. */
    public OnePeer established(HistoryRange range, int... followers) {
        leading(followers);
        long epoch = peer.status().epoch();
        for (int follower : followers) {
            receive(follower, new Message.AckEpoch(follower, epoch, range, Place.NONE));
        }
        durable();
        for (int follower : followers) {
            receive(follower, new Message.Ack(follower, epoch, Zxid.of(epoch, 0)));
        }
        return round(1);
    }

    // ---- recorded effects

    public <M extends Message> List<M> sent(Class<M> kind) {
        return sent.stream()
                .map(Sent::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    public <M extends Message> List<M> sentTo(int to, Class<M> kind) {
        return sent.stream()
                .filter(s -> s.to() == to)
                .map(Sent::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    public <M extends Message> M only(Class<M> kind) {
        List<M> all = sent(kind);
        if (all.size() != 1) {
            throw new AssertionError("expected one " + kind.getSimpleName() + " but found " + all + " in " + sent);
        }
        return all.get(0);
    }

    public Role role() {
        return peer.status().role();
    }

    @Override
    public void send(PeerId to, long link, Message message) {
        if (recordsPings || !(message instanceof Message.LinkPing)) {
            sent.add(new Sent(to.value(), message));
        }
    }

    @Override
    public void disconnect(PeerId other, long link, String reason) {
        disconnected.add(other.value());
    }

    @Override
    public void store(long number, StoreOp op) {
        asked = number;
        ops.add(op);
    }

    @Override
    public void read(long id, ReadOp op) {
        reads.put(id, op);
    }

    @Override
    public void apply(Batch batch) {
        applied.add(batch);
    }

    @Override
    public void restore(SnapshotHeader header) {
        restores.add(header);
    }

    @Override
    public void numbered(WriteRequest request, Zxid incarnation, long sequence) {
        numbered.add(((LocalCluster.TextRequest) request).text + "=" + incarnation + "/" + sequence);
    }

    @Override
    public void settle(WriteRequest request, Outcome outcome) {
        settled.add(((LocalCluster.TextRequest) request).text + " " + outcome);
    }

    @Override
    public void transferred(TransferRequest transfer, @Nullable String reason) {
        transferred.add(transfer.target() + (reason == null ? " leads" : ": " + reason));
    }

    @Override
    public void barrierReached(ReadRequest barrier, Zxid point) {
        barriers.add(barrier + " reached " + point);
    }

    @Override
    public void barrierFailed(ReadRequest barrier, Outcome.Cause cause, ReadRequest.Phase phase) {
        barriers.add(barrier + " failed " + cause + " " + phase);
    }

    @Override
    public void roleChanged(
            Role from, Role to, Reason reason, @Nullable PeerId leader, long epoch, Zxid last, String detail) {
        reasons.add(reason);
    }

    @Override
    public void step(FailoverStep.Kind kind, @Nullable PeerId other, long epoch, Zxid zxid, String detail) {}

    @Override
    public void dropped(PeerId from, Message message, Dropped reason) {
        dropped.add(reason);
    }

    @Override
    public void mark(Mark mark) {
        marks.add(mark);
    }

    @Override
    public String toString() {
        return self + ": " + peer.status() + " " + reasons + " sent " + sent;
    }
}
