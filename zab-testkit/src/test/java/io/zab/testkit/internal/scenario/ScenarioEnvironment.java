package io.zab.testkit.internal.scenario;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.sim.Environment;
import io.zab.testkit.internal.sim.Handshake;
import io.zab.testkit.internal.sim.SimProcess;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The environment of a scenario: links, messages in flight, time and recorded output. */
final class ScenarioEnvironment implements Environment {
    /** A limit on delivery and sync rounds, far above what any scenario needs to become idle. */
    private static final int ROUNDS_MAX = 1000;

    final TreeMap<Integer, ScenarioPeer> actors = new TreeMap<>();
    final ScenarioOutput output = new ScenarioOutput();
    int snapshotEvery = Integer.MAX_VALUE;
    /** The feature level of all peers. */
    int level = 1;

    /** The peers whose processes have ended but are not yet taken down, and whether each loses power. */
    private TreeMap<Integer, Boolean> gone = new TreeMap<>();

    private @Nullable Model model;
    private long now = 1_000_000_000;
    private long links;

    void begin(Model newModel) {
        model = newModel;
    }

    void pass(long nanos) {
        now += nanos;
    }

    ScenarioPeer actor(int id) {
        ScenarioPeer actor = actors.get(id);
        if (actor == null) {
            throw new IllegalArgumentException("there is no peer " + id);
        }
        return actor;
    }

    // ---- Links

    void linkAll() {
        for (ScenarioPeer a : actors.values()) {
            for (ScenarioPeer b : actors.values()) {
                if (a.id < b.id && !a.links.containsKey(b.id) && !a.cutFrom.contains(b.id)) {
                    link(a, b);
                }
            }
        }
    }

    void link(ScenarioPeer a, ScenarioPeer b) {
        SimProcess left = a.process;
        SimProcess right = b.process;
        if (left != null && right != null && (level == 1 || Handshake.refusal(left, right) == null)) {
            up(a, b, right);
            up(b, a, left);
            runAtOnce();
        }
    }

    private void up(ScenarioPeer mine, ScenarioPeer theirs, SimProcess other) {
        long link = ++links;
        mine.links.put(theirs.id, link);
        mine.incoming.put(theirs.id, new ArrayDeque<>());
        SimProcess process = mine.live();
        process.input(quorumPeers -> Handshake.linkUp(model(), quorumPeers, link, process, other));
    }

    void unlink(ScenarioPeer a, ScenarioPeer b) {
        down(a, b);
        down(b, a);
        runAtOnce();
    }

    private void down(ScenarioPeer mine, ScenarioPeer theirs) {
        Long link = mine.links.remove(theirs.id);
        mine.incoming.remove(theirs.id);
        SimProcess process = mine.process;
        if (link != null && process != null) {
            process.input(quorumPeers -> quorumPeers.linkDown(PeerId.of(theirs.id), link, "broken"));
        }
    }

    Map<Integer, Boolean> takeGone() {
        Map<Integer, Boolean> taken = gone;
        gone = new TreeMap<>();
        return taken;
    }

    // ---- Commands

    void deliver(ScenarioPeer to, int from, Message message) {
        SimProcess process = to.process;
        if (process != null) {
            Long link = to.links.get(from);
            if (link != null) {
                process.message(PeerId.of(from), link, message);
                runAtOnce();
            }
        }
    }

    void write(ScenarioPeer actor) {
        Runnable next = actor.logWork.poll();
        if (next != null) {
            next.run();
        }
    }

    /** Executes and syncs all work of the peer's log thread. */
    void sync(ScenarioPeer actor) {
        do {
            write(actor);
            runAtOnce();
        } while (!actor.logWork.isEmpty());
    }

    /** Delivers, syncs and applies until nothing is left to do. */
    void settle() {
        output.quiet = true;
        boolean moved = true;
        for (int rounds = 0; moved; rounds++) {
            if (rounds > ROUNDS_MAX) {
                throw new IllegalStateException("expected: the cluster becomes idle; but messages never stop");
            }
            moved = runAtOnce();
            for (ScenarioPeer actor : actors.values()) {
                if (actor.paused) {
                    continue;
                }
                for (int from : actors.keySet()) {
                    Deque<Message> messages = actor.incoming.get(from);
                    while (messages != null && !messages.isEmpty() && !actor.blockedFrom.contains(from)) {
                        deliver(actor, from, messages.remove());
                        moved = true;
                    }
                }
                while (!actor.stalled && !actor.logWork.isEmpty()) {
                    write(actor);
                    moved = true;
                }
            }
        }
        output.quiet = false;
    }

    // ---- Environment

    boolean runAtOnce() {
        boolean any = false;
        boolean more = true;
        while (more) {
            more = false;
            for (ScenarioPeer actor : actors.values()) {
                Runnable next = actor.paused ? null : actor.automaticWork.poll();
                if (next != null) {
                    next.run();
                    more = true;
                    any = true;
                }
            }
        }
        return any;
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public void schedule(SimProcess process, Work work, Runnable action) {
        ScenarioPeer actor = actor(process.id());
        Runnable guarded = () -> {
            if (!process.dead()) {
                action.run();
            }
        };
        switch (work) {
            case TICK -> actor.ticks.add(guarded);
            case PROVE -> {} // Only affects how corruption is detected.
            case LOG_READ, LOG_WRITE, LOG_SYNC -> actor.logWork.add(guarded);
            default -> {
                if (work != Work.APPLY || !actor.holdsApply) {
                    actor.automaticWork.add(guarded);
                }
            }
        }
    }

    @Override
    public long applyStallNanos(SimProcess process) {
        return actor(process.id()).holdsApply ? Long.MAX_VALUE : 0;
    }

    @Override
    public void transmit(SimProcess from, PeerId to, long link, Message message) {
        output.sent(from.id(), to, message);
        Deque<Message> messages = actor(to.value()).incoming.get(from.id());
        Long current = actor(from.id()).links.get(to.value());
        if (messages != null && current != null && current == link) {
            messages.add(message);
        }
    }

    @Override
    public void disconnect(SimProcess from, PeerId to, long link, String reason) {
        output.add(from.id() + ": break link to " + to + " (" + reason + ")");
        actor(from.id()).automaticWork.add(() -> unlink(actor(from.id()), actor(to.value())));
    }

    @Override
    public void crashed(SimProcess process, String where) {
        end(process, "crashes (" + where + ")", actor(process.id()).losingUnsynced);
    }

    @Override
    public void closed(SimProcess process) {
        end(process, "closed", false);
    }

    @Override
    public void failed(SimProcess process, String reason) {
        end(process, "stops, its storage failed (" + reason + ")", false);
    }

    private void end(SimProcess process, String line, boolean power) {
        output.add(process.id() + ": " + line);
        process.die();
        gone.put(process.id(), power);
    }

    @Override
    public Model model() {
        if (model == null) {
            throw new IllegalArgumentException("a scenario must begin with: cluster N");
        }
        return model;
    }

    @Override
    public void note(int peer, String verb, Object detail, long hash) {
        output.note(peer, verb, detail, hash, model().peer(peer).durable().last());
    }

    @Override
    public void mark(int peer, Enum<?> mark) {
        output.mark(peer, mark);
    }

    @Override
    public void step(SimProcess process, FailoverStep.Kind kind, @Nullable PeerId other, long epoch, String detail) {
        output.step(process.id(), kind, detail);
    }

    @Override
    public int groupMax() {
        return Integer.MAX_VALUE;
    }

    @Override
    public int snapshotEvery() {
        return snapshotEvery;
    }
}
