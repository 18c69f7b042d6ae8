package io.zab.runtime;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BootId;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Recovered;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import io.zab.protocol.Applier;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.NoOpEffects;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.peer.Peer;
import io.zab.runtime.request.PendingProposal;
import io.zab.runtime.request.PendingTransfer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Loads and links the leader's code before a node starts, by letting three in-memory peers elect a leader, write and
 * transfer leadership.
 *
 * <p>Code is about ten times slower on its first run. Without a warm-up, that cost would lengthen the write pause of a
 * process's first leadership, and after a rolling restart every leadership is a first one. Only the first node in a
 * process pays a noticeable cost.
 */
final class JvmWarmup {
    private static final long ROUND_NANOS = 1_000_000;
    private static final int ROUNDS_MAX = 2_000;
    private static final AtomicBoolean STARTED = new AtomicBoolean();
    private static final DriverSettings DRIVER = new DriverSettings(
            /* groupsCommits= */ false,
            () -> Zxid.NONE,
            () -> 0,
            /* database= */ null,
            /* stopsIfOrphaned= */ false,
            /* transfersOnPoorLinks= */ false,
            /* waitsForSlowNodes= */ true);

    private final TreeMap<PeerId, Actor> actors = new TreeMap<>();
    private final ArrayDeque<Runnable> network = new ArrayDeque<>();
    private long now = 1;

    private JvmWarmup(PeerSettings like) {
        TreeSet<PeerId> voters = new TreeSet<>();
        for (int id = 1; id <= 3; id++) {
            voters.add(PeerId.of(id));
        }
        for (PeerId id : voters) {
            BootId boot = new BootId(new UUID(1, id.value()));
            actors.put(
                    id,
                    new Actor(new PeerSettings(
                            id, voters, 0, boot, like.payloadBytesMax(), like.timings(), like.limits())));
        }
    }

    /** Runs the warm-up, unless another node of this process has. Returns false if it ran and failed. */
    static boolean runOnce(PeerSettings like) {
        return STARTED.getAndSet(true) || run(like);
    }

    /** Returns whether both leaders were established. A failure only makes the first real leadership slower. */
    static boolean run(PeerSettings like) {
        try {
            return new JvmWarmup(like).run();
        } catch (RuntimeException _) {
            // A warm-up must never fail a start. The node itself will report any real problem.
            return false;
        }
    }

    private boolean run() {
        actors.values().forEach(actor -> actor.peer.start(now));
        actors.forEach((id, actor) -> actors.forEach((other, theirs) -> {
            if (!id.equals(other)) {
                actor.peer.linkUp(other, 1, theirs.opening);
            }
        }));
        Actor first = awaitLeader(null);
        if (first == null) {
            return false;
        }
        actors.values()
                .forEach(actor ->
                        actor.peer.submit(PendingProposal.own(new byte[1], Duration.ofDays(1), Long.MAX_VALUE)));
        first.peer.transfer(new PendingTransfer(null, () -> {}, null));
        return awaitLeader(first) != null;
    }

    /** Returns a leader other than {@code former} once all peers are ready, or null if none emerges. */
    private @Nullable Actor awaitLeader(@Nullable Actor former) {
        for (int i = 0; i < ROUNDS_MAX; i++) {
            round();
            Actor leader = null;
            boolean all = true;
            for (Actor actor : actors.values()) {
                leader = actor.peer.status().role() == Role.LEADING ? actor : leader;
                all &= actor.peer.status().ready();
            }
            if (all && leader != null && leader != former) {
                return leader;
            }
        }
        return null;
    }

    private void round() {
        now += ROUND_NANOS;
        actors.values().forEach(actor -> actor.peer.tick(now, now / ROUND_NANOS));
        for (int i = network.size(); i > 0; i--) {
            network.remove().run();
        }
        actors.values().forEach(Actor::work);
        actors.values().forEach(actor -> actor.peer.endOfInput());
    }

    /** A simulated peer with a stateless application and a disk that completes all writes by the next round. */
    private final class Actor extends NoOpEffects implements Applier.Sink {
        final PeerId id;
        final Opening opening;
        final Peer peer;
        private final Applier applier;
        private final ArrayDeque<Batch> unapplied = new ArrayDeque<>();
        private long lastSubmitted;
        private long stored;

        Actor(PeerSettings settings) {
            Recovered empty =
                    Recovered.empty(new StorageId(new UUID(2, settings.self().value())));
            id = settings.self();
            opening = Opening.of(empty, settings.boot());
            peer = new Peer(settings, DRIVER, empty, this, new SplittableRandom(id.value()));
            applier = new Applier(id, settings.boot(), null);
        }

        void work() {
            if (stored < lastSubmitted) {
                stored = lastSubmitted;
                peer.stored(stored);
            }
            if (!unapplied.isEmpty()) {
                unapplied.forEach(batch -> applier.apply(batch, this));
                unapplied.clear();
                peer.applied(applier.applied(), applier.own());
            }
        }

        @Override
        public void send(PeerId to, long link, Message message) {
            Actor receiver = actors.get(to);
            if (receiver != null) {
                network.add(() -> receiver.peer.message(id, link, message));
            }
        }

        @Override
        public void store(long number, StoreOp op) {
            lastSubmitted = number;
        }

        @Override
        public void apply(Batch batch) {
            unapplied.add(batch);
        }

        @Override
        public byte[] transaction(int mount, Transaction transaction) {
            return new byte[0];
        }

        @Override
        public void completed(long sequence, Zxid zxid, @Nullable Object result) {}
    }
}
