package io.zab.recipes.internal.node.gateway;

import io.zab.recipes.internal.format.Frame;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Lets the connections of one token send their answers in turn, a page each. It counts the time that this holds the monitor,
 * and pauses the token after a slice, so that records are applied and other tokens are served.
 */
final class AnswerTurns {
    /** How many large answers a token may have open. With more, all would finish late. */
    private static final int LARGE_ANSWERS_MAX = 8;

    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** This keeps a pause of the process from counting in full. */
    private static final long BUSY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    /** A token whose account is full waits this long after each large page, so that its sockets can drain. */
    private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Accounts accounts;
    private final Account account;
    private final Set<Answers> ready = new LinkedHashSet<>();
    private final Set<Answers> awaitingPermit = new LinkedHashSet<>();
    private final Set<Answers> permitted = new LinkedHashSet<>();
    private long busyNanos;
    private long idleSince;
    private boolean running;
    private boolean paused;

    AnswerTurns(Accounts accounts, Account account) {
        this.accounts = accounts;
        this.account = account;
    }

    void add(Answers answers) {
        ready.add(answers);
        run();
    }

    void run() {
        if (running || paused) {
            return;
        }
        running = true;
        try {
            for (grantPermits(); !paused && !ready.isEmpty(); grantPermits()) {
                Answers next = Admission.takeFirst(ready);
                if (next.canSend()) {
                    long began = accounts.scheduler.now();
                    next.sendPage();
                    countTime(began, accounts.scheduler.now());
                    if (!paused && next.isAheadOfSocket() && !account.fitsRequests(0)) {
                        pauseUntil(idleSince + DRAIN_NANOS);
                    }
                    ready.add(next);
                    accounts.reclaimIfDue();
                }
            }
        } finally {
            running = false;
        }
    }

    private void countTime(long began, long now) {
        // Tokens that never pause also stay below half of the time together.
        busyNanos = Math.max(0, busyNanos - (began - idleSince) / (2L * accounts.size())) + now - began;
        idleSince = now;
        if (busyNanos > SLICE_NANOS) {
            pauseUntil(accounts.nextTurn(now, Math.min(busyNanos, BUSY_NANOS_MAX)));
        }
    }

    private void pauseUntil(long time) {
        paused = true;
        accounts.scheduler.at(time, () -> {
            paused = false;
            busyNanos = 0;
            run();
        });
    }

    // ---- Permits for answers of more than one page

    boolean isPermitted(Answers answers) {
        return permitted.contains(answers);
    }

    void requestPermit(Answers answers) {
        if (!isPermitted(answers)) {
            awaitingPermit.add(answers);
            grantPermits();
        }
    }

    void returnPermit(Answers answers) {
        awaitingPermit.remove(answers);
        permitted.remove(answers);
    }

    private void grantPermits() {
        while (!awaitingPermit.isEmpty()
                && permitted.size() < LARGE_ANSWERS_MAX
                && (permitted.isEmpty() || account.fitsRequests(Frame.ANSWER_WINDOW_BYTES))) {
            Answers next = Admission.takeFirst(awaitingPermit);
            permitted.add(next);
            ready.add(next);
        }
    }
}
