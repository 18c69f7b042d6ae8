package io.zab.zookeeper.internal.state;

import io.zab.Transaction;
import io.zab.zookeeper.internal.auth.Access;
import io.zab.zookeeper.internal.tree.Tree;
import io.zab.zookeeper.internal.tree.TreeEditor;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.MalformedException;
import io.zab.zookeeper.internal.wire.Reply;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Applies the mount's records. No record makes it throw: a malformed or outdated one changes only the zxid. */
public final class ZkStateMachine {
    private volatile State state = State.INITIAL;

    /** Returns the newest state. Any thread may call it, but replies must come from the applied commands, to keep their order. */
    public State state() {
        return state;
    }

    /**
     * Lets go of the nodes before a {@link #restore}, because the heap may not hold two trees. No client reads the
     * returned state: a reset closes all connections, and a handshake needs a record that is applied after the restore.
     */
    public State dropNodes() {
        State last = state;
        state = new State(
                last.zxid(),
                Tree.INITIAL.withVersion(last.version()),
                last.sessions(),
                last.imports().withoutNodes());
        return state;
    }

    public void restore(DataInputStream in) throws IOException {
        state = State.read(in);
    }

    public AppliedCommand apply(ByteBuffer record, Transaction transaction) {
        State last = state;
        State before = new State(
                last.imports().zxidBase() + transaction.zxid().value(), last.tree(), last.sessions(), last.imports());
        AppliedCommand applied;
        try {
            applied = apply(CommandFormat.decode(record), before, transaction);
        } catch (MalformedException _) {
            applied = AppliedCommand.of(before, null, Reply.failed(ErrorCode.MARSHALLING_ERROR));
        }
        state = applied.state();
        return applied;
    }

    private AppliedCommand apply(Command command, State before, Transaction transaction) {
        Sessions sessions = before.sessions();
        if (command instanceof Command.FromClient request
                && sessions.current(request.session(), request.generation()) == null) {
            return AppliedCommand.of(before, command, Reply.failed(ErrorCode.SESSION_MOVED));
        }
        TreeEditor editor = new TreeEditor(
                before.tree(), before.zxid(), transaction.leaderTime().toEpochMilli());
        Reply reply = Reply.OK;
        switch (command) {
            case Command.Write write ->
                reply = editor.write(
                        write.request(),
                        new TreeEditor.Caller(write.session(), new Access(write.identities()), write.treeBytesMax()));
            case Command.Close close -> {
                editor.deleteEphemerals(close.session());
                sessions = sessions.remove(close.session());
            }
            case Command.Expire expire -> {
                if (counts(expire, sessions, transaction)) {
                    editor.deleteEphemerals(expire.session());
                    sessions = sessions.remove(expire.session());
                }
            }
            case Command.Suspect suspect -> {
                if (sessions.suspicionOf(suspect.owner()) == 0) {
                    sessions = sessions.withSuspicion(suspect.owner(), before.zxid());
                }
            }
            case Command.Resume resume -> sessions = sessions.withSuspicion(resume.owner(), 0);
            case Command.Reap reap -> editor.reap(reap.path());
            case Command.Claim claim -> {
                return claim(claim, before, transaction.proposer().value());
            }
            case Command.Upgrade upgrade -> {
                return AppliedCommand.of(upgraded(before, upgrade), command, Reply.OK);
            }
            case Command.Import block -> {
                return AppliedCommand.of(Imports.apply(before, block), command, Reply.OK);
            }
        }
        return new AppliedCommand(
                new State(before.zxid(), editor.tree(), sessions, before.imports()),
                command,
                reply,
                editor.changes(),
                editor.wasFull());
    }

    private static State upgraded(State before, Command.Upgrade upgrade) {
        return upgrade.version() > before.version() && upgrade.version() <= State.VERSION
                ? new State(
                        before.zxid(),
                        before.tree().withVersion(upgrade.version()),
                        before.sessions(),
                        before.imports())
                : before;
    }

    /** The node resends a proposal to later leaders, but an election restarts every timer. */
    private static boolean counts(Command.Expire expire, Sessions sessions, Transaction transaction) {
        Sessions.Session session = sessions.current(expire.session(), expire.generation());
        return session != null
                && expire.epoch() == transaction.zxid().epoch()
                && (expire.suspicion() == 0 || expire.suspicion() == sessions.suspicionOf(session.owner()));
    }

    private static AppliedCommand claim(Command.Claim claim, State before, int peer) {
        Sessions sessions = before.sessions();
        long zxid = before.zxid();
        switch (claim) {
            case Command.Open open -> {
                if (before.imports().running() != null || sessions.byId().size() >= open.sessionsMax()) {
                    return AppliedCommand.of(before, claim, Reply.failed(ErrorCode.SYSTEM_ERROR));
                }
                sessions = sessions.put(
                        zxid, new Sessions.Session(open.owner(), zxid, open.timeoutMillis(), open.password()), peer);
            }
            case Command.Attach attach -> {
                Sessions.Session old = sessions.byId().get(attach.session());
                if (old == null) {
                    return AppliedCommand.of(before, claim, Reply.failed(ErrorCode.SESSION_EXPIRED));
                }
                sessions = sessions.put(
                        attach.session(),
                        new Sessions.Session(attach.owner(), zxid, attach.timeoutMillis(), old.password()),
                        peer);
            }
        }
        return AppliedCommand.of(new State(zxid, before.tree(), sessions, before.imports()), claim, Reply.OK);
    }
}
