package io.zab.recipes.internal.process;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.MountHost;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.SessionCommand;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Opens this process's session on first use, renews its lease, refutes suspicions, and replaces the session when its
 * lease runs out. It never adopts a session of an earlier process. See {@code Sessions} for why this is safe.
 */
public final class SessionKeeper {
    private static final int RENEWALS_PER_LEASE = 10;

    /**
     * One session, from its first open command until its lease runs out. Late completions of an older one are ignored.
     */
    private static final class Attempt {
        final long nonce;
        /** In {@link Scheduler#leaseTime}. */
        final long proposedAt;
        /** 0 until the state shows the session. */
        long id;
        /** Null until the session is known to be valid. */
        @Nullable
        Lease lease;
        /** The suspicion that was last answered; 0 once the state shows none. */
        long refuted;
        /** Whether the lease has no time limit, and so needs no renewals. */
        boolean unlimited;
        /** When the next renewal should begin, in {@link Scheduler#leaseTime}, so that a suspension is a stall. */
        long renewalDueAt;
        /** The sum of the delays with which the renewals began. */
        long lateNanos;
        /** That sum when the last successful renewal began. */
        long lateNanosAtRenewal;
        /** The host's wait for a CPU when the renewals became overdue; -1 while they complete. */
        long cpuWaitWhenOverdue = -1;

        Attempt(long nonce, long proposedAt) {
            this.nonce = nonce;
            this.proposedAt = proposedAt;
        }
    }

    final RecordAges ages = new RecordAges();

    private final RecipeProcess process;
    private @Nullable Attempt current;
    private final AtomicLongArray losses = new AtomicLongArray(LossCause.values().length);
    private long attempts;
    private long stoppedSession;
    private @Nullable Throwable lastFailure;

    SessionKeeper(RecipeProcess process) {
        this.process = process;
    }

    /** Opens a session, unless there is one. */
    public void demand() {
        if (current == null && !process.isClosed()) {
            Attempt attempt = new Attempt(
                    process.settings().processId() + ++attempts,
                    process.scheduler().leaseTime());
            current = attempt;
            proposeOpen(attempt);
        }
    }

    /** Returns the lease if the session is valid and not suspected; else null. */
    public @Nullable Lease usableLease() {
        Lease lease = current == null ? null : current.lease;
        Session session = lease == null ? null : process.views().session(lease.session());
        return lease != null && session != null && !session.isSuspected() && lease.isValid() ? lease : null;
    }

    /** Returns the session's id; 0 if there is none. */
    public long id() {
        return current == null ? 0 : current.id;
    }

    /** Returns how many sessions this process has lost for that cause. Any thread. */
    public long losses(LossCause cause) {
        return losses.get(cause.ordinal());
    }

    /** Explains why there is no usable session. */
    String describeMissing() {
        String notReady = process.host().notReadyReason();
        if (notReady != null) {
            return "the " + process.host().kind().noun + " is not ready: " + notReady;
        }
        return lastFailure == null ? "the cluster has not answered" : String.valueOf(lastFailure.getMessage());
    }

    private boolean isCurrent(Attempt attempt) {
        return current != null && current.nonce == attempt.nonce;
    }

    private long leaseNanos() {
        return process.settings().lease().toNanos();
    }

    private void proposeOpen(Attempt attempt) {
        RecipeHost.Settings settings = process.settings();
        byte[] open = Records.encode(new SessionCommand.Open(attempt.nonce, leaseNanos(), settings.fastRelease()));
        process.host().propose(open, MountHost.Lane.CONTROL, settings.proposeTimeout(), (_, failure) -> {
            if (isCurrent(attempt) && attempt.id == 0) {
                lastFailure = failure;
                process.scheduler().after(Outbox.RETRY_NANOS, () -> {
                    if (isCurrent(attempt) && attempt.id == 0) {
                        proposeOpen(attempt);
                    }
                });
            }
        });
    }

    /** Compares the session with the replicated state and the clock. */
    void refresh() {
        Attempt attempt = current;
        if (attempt == null || (attempt.id == 0 && !findOpened(attempt))) {
            return;
        }
        Session session = process.views().session(attempt.id);
        if (attempt.lease != null && !attempt.lease.isValid()) {
            expire(attempt);
        } else if (process.host().isSuspended()) {
            // A wrong state could grant what another node holds.
            lapse(attempt, LossCause.OTHER, "the node is out of service until its state is repaired");
        } else if (session == null) {
            lapse(attempt, LossCause.OTHER, "the cluster ended it");
        } else if (session.isSuspected() && attempt.refuted != session.suspicion()) {
            attempt.refuted = session.suspicion();
            refute(attempt, session.suspicion());
        } else if (!session.isSuspected() && attempt.refuted != 0) {
            attempt.refuted = 0;
            renew(attempt);
            process.claims().flush();
        }
    }

    /**
     * Ends a session whose lease has run out. The cause is a stall if late renewals used up a third of the lease, or
     * if the node lags because it has waited as long for a CPU.
     */
    private void expire(Attempt attempt) {
        long stalled = attempt.lateNanos
                - attempt.lateNanosAtRenewal
                + Math.max(0, process.scheduler().leaseTime() - attempt.renewalDueAt);
        LossCause cause =
                stalled >= leaseNanos() / 3 ? LossCause.STALLED : process.host().outageCause();
        String because = cause == LossCause.STALLED
                ? "this process stalled for " + stalled / 1_000_000 + " ms"
                : process.host().describeOutage(cause);
        if (cause == LossCause.LAG && attempt.cpuWaitWhenOverdue >= 0) {
            long withoutCpu = process.host().cpuWaitNanos() - attempt.cpuWaitWhenOverdue;
            if (withoutCpu >= leaseNanos() / 3) {
                cause = LossCause.STALLED;
                because = "this process stalled for " + withoutCpu / 1_000_000 + " ms, in which it got no CPU";
            }
        }
        lapse(attempt, cause, "it could not be renewed for " + leaseNanos() / 1_000_000 + " ms, because " + because);
    }

    private boolean findOpened(Attempt attempt) {
        List<Session> own = process.views().ownSessions().stream()
                .filter(session -> session.nonce() == attempt.nonce)
                .toList();
        if (own.isEmpty()) {
            return false;
        }
        attempt.id = own.getFirst().id();
        // No suspicion can precede the open command, so proposing it counts as a renewal. If half of that lease has
        // already passed, renew at once instead.
        if (process.scheduler().leaseTime() - attempt.proposedAt < leaseNanos() / 2) {
            extend(attempt, attempt.proposedAt);
        } else {
            renew(attempt);
        }
        scheduleRenewal(attempt);
        return true;
    }

    private void refute(Attempt attempt, long suspicion) {
        byte[] refute = Records.encode(new SessionCommand.Refute(attempt.id, suspicion));
        process.host().propose(refute, MountHost.Lane.URGENT, process.settings().lease(), (_, failure) -> {
            if (failure != null && attempt.refuted == suspicion) {
                attempt.refuted = -1; // The next refresh tries again.
                if (attempt.unlimited) {
                    process.scheduler().after(leaseNanos() / RENEWALS_PER_LEASE, this::refresh);
                }
            }
        });
    }

    private void scheduleRenewal(Attempt attempt) {
        attempt.renewalDueAt = process.scheduler().leaseTime() + leaseNanos() / RENEWALS_PER_LEASE;
        process.scheduler().urgentlyAfter(leaseNanos() / RENEWALS_PER_LEASE, () -> {
            refresh();
            if (isCurrent(attempt) && !attempt.unlimited) {
                attempt.lateNanos += process.scheduler().leaseTime() - attempt.renewalDueAt;
                if (attempt.cpuWaitWhenOverdue < 0
                        && attempt.lease != null
                        && attempt.lease.remainingNanos() < leaseNanos() - leaseNanos() / 4) {
                    attempt.cpuWaitWhenOverdue = process.host().cpuWaitNanos();
                }
                renew(attempt);
                scheduleRenewal(attempt);
            }
        });
    }

    private void renew(Attempt attempt) {
        long began = process.scheduler().now();
        long leaseStart = process.scheduler().leaseTime();
        long late = attempt.lateNanos;
        process.host().leaseBarrier(process.settings().lease(), (_, failure) -> {
            if (!isCurrent(attempt)) {
                return;
            }
            lastFailure = failure;
            Session session = process.views().session(attempt.id);
            if (failure == null && session != null && !session.isSuspected()) {
                attempt.lateNanosAtRenewal = late;
                attempt.cpuWaitWhenOverdue = -1;
                ages.onRenewal(
                        Math.max(process.host().leaseIndex(), process.views().zxid()), began);
                extend(attempt, leaseStart);
            }
        });
    }

    private void extend(Attempt attempt, long renewalBegan) {
        // A standalone node applies the end of its session before any later grant, so its lease needs no time limit.
        attempt.unlimited = process.host().isStandalone();
        long until = renewalBegan + (attempt.unlimited ? RecipeHost.NEVER.toNanos() : leaseNanos());
        if (attempt.lease != null) {
            attempt.lease.extendTo(until);
        } else if (process.scheduler().leaseTime() < until) {
            Lease lease = new Lease(attempt.id, process.scheduler(), until);
            attempt.lease = lease;
            lastFailure = null;
            watchExpiry(attempt, lease);
            process.onSession();
        }
    }

    private void watchExpiry(Attempt attempt, Lease lease) {
        process.scheduler().after(lease.remainingNanos(), () -> {
            refresh();
            if (isCurrent(attempt)) {
                watchExpiry(attempt, lease);
            }
        });
    }

    /** The old session is not closed, so code that still uses its holds has until its expiry to stop. */
    private void lapse(Attempt attempt, LossCause cause, String why) {
        current = null;
        // Opening the next session also makes the cluster suspect this one.
        demand();
        closeIfRevived(attempt.id, leaseNanos() + leaseNanos() / 4);
        if (attempt.lease != null) {
            attempt.lease.end();
            String self = process.host().kind().name(process.settings().self());
            String text = Character.toUpperCase(self.charAt(0)) + self.substring(1) + " lost its session: " + why
                    + ". Its holds are lost and its waits have ended. It opens a new session, so try again";
            losses.incrementAndGet(cause.ordinal());
            LOG.warn("{}. {}", text, cause.remedy);
            SessionLostException lost = new SessionLostException(text);
            process.claims().failAll(lost);
            process.outbox().failWaiters(lost);
        }
    }

    /**
     * Watches a given-up session until it has ended, and closes it if it is not suspected although the next one is open.
     * A refutation that is applied after that open command would otherwise keep it for good.
     */
    private void closeIfRevived(long id, long delayNanos) {
        process.scheduler().after(delayNanos, () -> {
            Session session = process.views().session(id);
            if (session != null && !process.isClosed()) {
                if (!session.isSuspected() && id() != 0) {
                    proposeClose(id);
                }
                closeIfRevived(id, leaseNanos() / 4);
            }
        });
    }

    private void proposeClose(long id) {
        byte[] close = Records.encode(new SessionCommand.Close(id));
        process.host().propose(close, MountHost.Lane.CONTROL, process.settings().lease(), (_, _) -> {});
    }

    /** Ends the lease at once, and opens a new session. */
    public void abandon(String why) {
        if (current != null) {
            lapse(current, LossCause.OTHER, why);
        }
    }

    void stop() {
        if (current != null) {
            stoppedSession = current.id;
            if (current.lease != null) {
                current.lease.end();
            }
            current = null;
        }
    }

    void end() {
        if (stoppedSession != 0) {
            // If this proposal fails, the session expires later by itself.
            proposeClose(stoppedSession);
            stoppedSession = 0;
        }
    }
}
