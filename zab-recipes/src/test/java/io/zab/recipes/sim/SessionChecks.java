package io.zab.recipes.sim;

import io.zab.Codec;
import io.zab.Zxid;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.format.command.SessionCommand;
import io.zab.recipes.internal.format.command.Tick;
import io.zab.recipes.internal.process.Lease;
import io.zab.recipes.internal.process.ProcessKind;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.internal.state.Sessions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that a session ends only after its lease has run out, and that no session outlives its process. */
final class SessionChecks {
    private static final Codec<SessionCommand> COMMANDS = Codec.records(SessionCommand.class);
    private static final Codec<Tick> TICKS = Codec.records(Tick.class);

    private record Owner(SimNode node, Lease lease) {}

    /** @param since when the session's suspicion last changed */
    private record Known(Session session, long since) {}

    private final RecipeRun run;
    private final Map<Long, Owner> owners = new HashMap<>();
    private final Map<Long, Known> known = new TreeMap<>();

    SessionChecks(RecipeRun run) {
        this.run = run;
    }

    void watch(SimNode node) {
        RecipeProcess process = node.zab().process();
        process.observe(new StateListener() {
            private boolean hadSession;

            @Override
            public void onSession() {
                noteOwner();
                if (hadSession) {
                    run.count(Activity.LAPSES);
                }
                hadSession = true;
            }

            /** A session that its process first sees in a snapshot may be suspected, and becomes usable only later. */
            @Override
            public void afterRecord() {
                noteOwner();
            }

            @Override
            public void afterRestore() {
                noteOwner();
            }

            private void noteOwner() {
                Lease lease = process.session().usableLease();
                if (lease != null && owners.putIfAbsent(lease.session(), new Owner(node, lease)) == null) {
                    if (process.host().kind() == ProcessKind.NODE) {
                        node.leaseBound.onLease(lease);
                    }
                    run.note(node.id(), "has session", new Zxid(lease.session()).toString());
                }
            }
        });
    }

    void afterRecord(LogEntry entry) {
        checkTick(entry);
        Sessions sessions = run.reference().state().sessions();
        for (Known each : List.copyOf(known.values())) {
            if (sessions.get(each.session().id()) == null) {
                known.remove(each.session().id());
                onEnd(each, entry);
            }
        }
        for (Session session : sessions.matching(_ -> true)) {
            Known before = known.get(session.id());
            if (before == null || !before.session().equals(session)) {
                known.put(session.id(), new Known(session, run.now()));
                run.note(
                        run.clients.homeOf(session.peer()),
                        session.isSuspected() ? "session suspected" : "session open",
                        name(session));
                if (before != null && !session.isSuspected()) {
                    run.count(Activity.REFUTATIONS);
                }
            }
        }
    }

    private void checkTick(LogEntry entry) {
        Tick tick = entry.command(LogEntry.TICK, TICKS);
        if (tick != null && tick.epoch() != new Zxid(entry.zxid()).epoch()) {
            run.count(Activity.STALE_TICKS);
            run.check(
                    run.reference().state().timers().lastTick() != entry.zxid(),
                    "StaleTickIsVoid",
                    "%s moved the clock in a later epoch",
                    tick);
        }
    }

    private void onEnd(Known ended, LogEntry entry) {
        Session session = ended.session();
        run.note(run.clients.homeOf(session.peer()), "session ended", name(session));
        run.check(
                !isValid(session) || (entry.isFor(LogEntry.TICK) && !run.clocksAreSound()),
                "LapseBeforeExpiry",
                "session %s ended while its lease on peer %d was valid",
                name(session),
                session.peer());
        if (entry.isFor(LogEntry.TICK)) {
            run.count(Activity.EXPIRIES);
            run.check(session.isSuspected(), "LapseBeforeExpiry", "session %s expired unsuspected", name(session));
            run.checkTimer("the expiry of session " + name(session), ended.since(), session.leaseNanos() * 5 / 4);
        } else if (entry.command(LogEntry.SESSIONS, COMMANDS) instanceof SessionCommand.ReleaseGone) {
            run.count(Activity.FAST_RELEASES);
        }
    }

    private boolean isValid(Session session) {
        Owner owner = owners.get(session.id());
        return owner != null && owner.node().isAlive() && owner.lease().isValid();
    }

    /** Returns why the sessions are not at rest; null if they are. */
    String unsettled() {
        return known.values().stream()
                .map(Known::session)
                .filter(session -> session.isSuspected() || !isValid(session))
                .map(session -> "session " + name(session) + " of peer " + session.peer() + " is open but not valid")
                .findFirst()
                .orElse(null);
    }

    private static String name(Session session) {
        return new Zxid(session.id()).toString();
    }
}
