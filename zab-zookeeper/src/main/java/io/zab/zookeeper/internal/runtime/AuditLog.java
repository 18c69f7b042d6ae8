package io.zab.zookeeper.internal.runtime;

import io.zab.concurrent.LogQueue;
import io.zab.zookeeper.internal.auth.Schemes;
import io.zab.zookeeper.internal.state.AppliedCommand;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.Sessions;
import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.Id;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.OpCode;
import io.zab.zookeeper.internal.wire.Request;
import io.zab.zookeeper.internal.wire.Strings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the writes of this process's clients in ZooKeeper's audit format. It runs on the apply thread, so it also sees
 * the write of a client that has disconnected. A command's lines are queued as one, so that a large command loses none.
 */
final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.zab.audit.zookeeper");
    /** Indexed by the flags of a create. */
    private static final List<String> NODE_TYPES = List.of(
            "persistent",
            "ephemeral",
            "persistent_sequential",
            "ephemeral_sequential",
            "container",
            "persistent_with_ttl",
            "persistent_sequential_with_ttl");

    private static final int[] PERMISSIONS = {
        AclEntry.CREATE, AclEntry.DELETE, AclEntry.READ, AclEntry.WRITE, AclEntry.ADMIN
    };

    private final String serverUser = field("user", System.getProperty("user.name", ""));
    private final long owner;
    private volatile long ledEpoch;

    AuditLog(long owner) {
        this.owner = owner;
        write(List.of(new Line(serverUser, "serverStart", "", true)));
    }

    void onClosed() {
        LogQueue.SHARED.add(1, 0, () -> LOG.info("{}operation=serverStop\tresult=invoked", serverUser));
        LogQueue.SHARED.flushAtClose();
    }

    void onLeading(long epoch) {
        ledEpoch = epoch;
    }

    /** A replayed record belongs to an earlier owner and epoch, so no line is repeated after a restart. */
    void onApplied(Sessions before, AppliedCommand applied) {
        switch (applied.command()) {
            case Command.Write write -> {
                if (owns(before, write.session())) {
                    logWrite(write, applied);
                }
            }
            case Command.Close close -> {
                if (owns(before, close.session())) {
                    logEnd(close.session(), applied);
                }
            }
            case Command.Expire expire -> {
                if ((expire.suspicion() == 0 ? owns(before, expire.session()) : expire.epoch() == ledEpoch)) {
                    logEnd(expire.session(), applied);
                }
            }
            case Command.Claim _,
                    Command.Suspect _,
                    Command.Resume _,
                    Command.Upgrade _,
                    Command.Reap _,
                    Command.Import _ -> {}
            case null -> {}
        }
    }

    private boolean owns(Sessions sessions, long id) {
        Sessions.Session session = sessions.byId().get(id);
        return session != null && session.owner() == owner;
    }

    private void logEnd(long session, AppliedCommand applied) {
        String caller = session(session) + serverUser;
        write(paths(applied, Change.Type.DELETED)
                .map(path ->
                        new Line(caller, "ephemeralZNodeDeletionOnSessionCloseOrExpire", field("znode", path), true))
                .toList());
    }

    private static void logWrite(Command.Write write, AppliedCommand applied) {
        String caller = session(write.session())
                + field("user", users(write, id -> !id.id().isBlank()))
                + field("ip", users(write, id -> id.scheme().equals(Schemes.IP)));
        boolean ok = applied.reply().error() == ErrorCode.OK;
        List<Request.Write> parts = List.of(write.request());
        if (write.request() instanceof Request.Multi multi) {
            parts = multi.parts();
            if (!ok || (!parts.isEmpty() && beginsWithError(applied))) {
                write(List.of(new Line(caller, "multiOperation", "", false)));
                return;
            }
        }
        Iterator<String> created = paths(applied, Change.Type.CREATED).iterator();
        List<Line> lines = new ArrayList<>();
        for (Request.Write part : parts) {
            switch (part) {
                case Request.Create create -> {
                    String type = create.hasValidFlags() ? field("znode_type", NODE_TYPES.get(create.flags())) : "";
                    lines.add(new Line(
                            caller,
                            "create",
                            field("znode", created.hasNext() ? created.next() : create.path()) + type,
                            ok));
                }
                case Request.Delete delete -> lines.add(new Line(caller, "delete", field("znode", delete.path()), ok));
                case Request.SetData set -> lines.add(new Line(caller, "setData", field("znode", set.path()), ok));
                case Request.SetAcl set -> {
                    String acl = set.acl().stream().map(AuditLog::describe).collect(Collectors.joining(","));
                    lines.add(new Line(caller, "setAcl", field("znode", set.path()) + field("acl", acl), ok));
                }
                case Request.Check _, Request.Multi _ -> {}
            }
        }
        write(lines);
    }

    /** Only its parts show that a multi has failed. */
    private static boolean beginsWithError(AppliedCommand applied) {
        JuteWriter out = new JuteWriter();
        applied.reply().body().writeTo(out);
        return ByteBuffer.wrap(out.finish()).getInt() == OpCode.ERROR;
    }

    /** Masks the hash of a digest, from which a reader of the log could guess the password. */
    private static String describe(AclEntry entry) {
        Id id = entry.id();
        StringBuilder text = new StringBuilder(id.scheme() + ":");
        boolean secret = id.scheme().equals(Schemes.DIGEST) || id.scheme().equals(Schemes.AUTH);
        text.append(secret ? id.id().replaceFirst("(?s):.*", ":x") : id.id()).append(':');
        for (int i = 0; i < PERMISSIONS.length; i++) {
            if ((entry.permissions() & PERMISSIONS[i]) != 0) {
                text.append("cdrwa".charAt(i));
            }
        }
        return text.toString();
    }

    private static Stream<String> paths(AppliedCommand applied, Change.Type type) {
        return applied.changes().stream()
                .filter(change -> change.type() == type)
                .map(Change::path);
    }

    private static String users(Command.Write write, Predicate<Id> wanted) {
        return write.identities().ids().stream()
                .filter(wanted)
                .map(Schemes::userOf)
                .collect(Collectors.joining(","));
    }

    private static String session(long id) {
        return field("session", "0x" + Long.toHexString(id));
    }

    private static String field(String name, String value) {
        return name + "=" + Strings.printable(value) + "\t";
    }

    private static void write(List<Line> lines) {
        if (!lines.isEmpty()) {
            LogQueue.SHARED.add(
                    lines.size(), lines.stream().mapToLong(Line::bytes).sum(), () -> lines.forEach(Line::log));
        }
    }

    private record Line(String caller, String operation, String details, boolean ok) {
        long bytes() {
            return caller.length() + details.length();
        }

        void log() {
            if (ok) {
                LOG.info("{}operation={}\t{}result=success", caller, operation, details);
            } else {
                LOG.error("{}operation={}\t{}result=failure", caller, operation, details);
            }
        }
    }
}
