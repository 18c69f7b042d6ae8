package io.zab.recipes.sim;

import io.zab.Codec;
import io.zab.recipes.internal.format.command.SessionCommand;
import io.zab.recipes.internal.process.Lease;

/**
 * Checks that a process's lease ends at most one lease after the start of its last successful read or its last open
 * command. The expiry's safety rests on this bound, but an overlap of holds would reveal a small excess only in rare
 * schedules. It uses one clock, so it also applies under clock faults.
 */
final class LeaseBound {
    private static final Codec<SessionCommand> COMMANDS = Codec.records(SessionCommand.class);

    private final RecipeRun run;
    private final SimNode node;
    private Lease lease;
    private long renewedAt;
    private boolean scheduled;

    LeaseBound(RecipeRun run, SimNode node) {
        this.run = run;
        this.node = node;
    }

    void onPropose(byte[] record) {
        if (LogEntry.decode(record, LogEntry.SESSIONS, COMMANDS) instanceof SessionCommand.Open) {
            renewedAt = node.nanoTime();
        }
    }

    void onRead(long beganAt) {
        if (beganAt - renewedAt > 0) {
            renewedAt = beganAt;
        }
    }

    void onLease(Lease granted) {
        lease = granted;
        if (!scheduled) {
            check();
        }
    }

    private void check() {
        long left = renewedAt + run.leaseNanos() - node.nanoTime();
        scheduled = left > 0;
        if (scheduled) {
            node.after(left, this::check);
        } else {
            run.guarded(() ->
                    run.check(!lease.isValid(), "LeaseBound", "the lease of %s has outlasted its last renewal", node));
        }
    }
}
