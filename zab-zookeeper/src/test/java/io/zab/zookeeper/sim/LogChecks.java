package io.zab.zookeeper.sim;

import io.zab.Transaction;
import io.zab.zookeeper.internal.state.AppliedCommand;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.Sessions;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.state.ZkStateMachine;
import io.zab.zookeeper.internal.tree.Tree;
import io.zab.zookeeper.internal.wire.Request;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Replays the log, and checks each record at the moment when the first process applies it. */
final class LogChecks {
    private final ZkRun run;
    private final ZkStateMachine machine = new ZkStateMachine();
    private final Map<Long, Tree> trees = new HashMap<>(Map.of(0L, Tree.INITIAL));
    private final Map<Long, Long> epochBeganAt = new HashMap<>();
    private final Map<Long, Long> claimedAt = new HashMap<>();
    /** When each owner last proved in the log that it was alive. */
    private final Map<Long, Long> answeredAt = new HashMap<>();

    /** The version of the mount that a leader has had activated. */
    int activeVersion = 1;

    LogChecks(ZkRun run) {
        this.run = run;
    }

    State state() {
        return machine.state();
    }

    Tree treeAt(long zxid) {
        return trees.get(zxid);
    }

    boolean isOpen(long session) {
        return state().sessions().byId().get(session) != null;
    }

    void onEpoch(long epoch) {
        epochBeganAt.putIfAbsent(epoch, run.now());
    }

    void onApply(byte[] record, Transaction transaction) {
        State before = state();
        if (transaction.zxid().value() <= before.zxid()) {
            return;
        }
        AppliedCommand applied = machine.apply(ByteBuffer.wrap(record), transaction);
        trees.put(state().zxid(), state().tree());
        Command command = applied.command();
        if (command instanceof Command.Write write) {
            checkWrite(write, applied);
            return;
        } else if (command instanceof Command.Claim claim) {
            long session = claim instanceof Command.Attach attach ? attach.session() : state().zxid();
            if (isOpen(session)) {
                claimedAt.put(session, run.now());
                answeredAt.put(claim.owner(), run.now());
                run.count(claim instanceof Command.Attach ? Activity.MOVES : Activity.SESSIONS);
            }
        } else if (command instanceof Command.Resume resume) {
            answeredAt.put(resume.owner(), run.now());
            run.count(Activity.RESUMES);
        } else if (command instanceof Command.Upgrade) {
            run.check(
                    state().version() == activeVersion
                            && state().sessions().equals(before.sessions())
                            && state().tree().root().equals(before.tree().root()),
                    "SameState",
                    "%s did not just switch to the active version",
                    command);
            run.count(Activity.UPGRADES);
        } else if (command instanceof Command.Close) {
            run.count(Activity.CLOSES);
        } else if (command instanceof Command.Expire expire) {
            Sessions.Session session = before.sessions().byId().get(expire.session());
            if (session == null || isOpen(expire.session())) {
                run.count(Activity.IGNORED_EXPIRIES);
            } else {
                checkExpiry(expire, session, transaction.zxid().epoch());
            }
        }
        if (command != null) {
            run.note(transaction.proposer().value(), transaction.zxid() + " is " + command);
        }
    }

    private void checkWrite(Command.Write write, AppliedCommand applied) {
        if (write.request() instanceof Request.SetData set) {
            SimClient client = run.clientOf(write.session());
            if (ByteBuffer.wrap(set.data()).getInt() < client.connections) {
                run.check(applied.changes().isEmpty(), "OldWritesAreIgnored", "%s wrote after its move", client);
                run.count(Activity.IGNORED_WRITES);
            }
        }
    }

    private void checkExpiry(Command.Expire expire, Sessions.Session session, long epoch) {
        boolean byOwner = expire.suspicion() == 0;
        run.count(byOwner ? Activity.OWNER_EXPIRIES : Activity.LEADER_EXPIRIES);
        checkWaited(session, epochBeganAt.getOrDefault(epoch, run.now()), "an election");
        checkWaited(session, claimedAt.get(expire.session()), "its handshake");
        if (!byOwner) {
            checkWaited(session, answeredAt.get(session.owner()), "its owner answered");
        }
        SimClient client = run.clientOf(expire.session());
        if (client != null) {
            run.checkTimed(!client.isConnected(), "ClientKnowsFirst", "%s is connected at its expiry", client);
            run.check(client.hasEnded() || !run.isCalm(), "NoEarlyExpiry", "%s expired without a fault", client);
            if (byOwner) {
                checkWaited(session, client.deliveredAt, "its last request");
            }
        }
    }

    /** Checks that the fastest clock can have measured the session's timeout since then. */
    private void checkWaited(Sessions.Session session, long since, String event) {
        long millis = (run.now() - since) / 1_000_000 + 1;
        run.checkTimed(
                millis * (1000 + run.drift()) / 1000 >= session.timeoutMillis(),
                "NoEarlyExpiry",
                "a session of %d ms expired %d ms after %s",
                session.timeoutMillis(),
                millis,
                event);
    }
}
