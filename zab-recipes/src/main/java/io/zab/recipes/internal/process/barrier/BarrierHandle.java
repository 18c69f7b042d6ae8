package io.zab.recipes.internal.process.barrier;

import io.zab.recipes.Limits;
import io.zab.recipes.barrier.Barrier;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.command.BarrierCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.Outbox;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Wait;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** One barrier. Any thread. */
public final class BarrierHandle implements Barrier {
    private final RecipeProcess process;
    private final String name;
    private final int parties;

    public BarrierHandle(RecipeProcess process, String name, int parties) {
        Checks.require(Checks.first(
                Checks.name("name", name), Checks.range("the number of parties", parties, 1, Limits.PARTIES)));
        this.process = process;
        this.name = name;
        this.parties = parties;
    }

    @Override
    public CompletableFuture<OptionalLong> arrive(Duration wait) {
        // An arrival always queues; with no wait it times out as soon as it is applied.
        return new Arrival(Math.max(1, Checks.nanos(wait))).start();
    }

    private final class Arrival extends Wait<OptionalLong> {
        private boolean leaving;

        Arrival(long waitNanos) {
            super(BarrierHandle.this.process, BarrierHandle.this.name, waitNanos);
        }

        @Override
        protected byte[] command(ClaimId claim) {
            return Records.encode(new BarrierCommand.Arrive(claim, name, parties));
        }

        @Override
        protected void check() {
            long generation = process.views().claim(claimId()).token();
            if (generation != 0 && decide()) {
                process.claims().withdraw(this, Outbox.Waiter.NONE);
                future.decide(() -> future.complete(OptionalLong.of(generation)));
            }
        }

        /** The log decides between the timeout and the trip, so that all parties agree. */
        @Override
        protected void onTimeout() {
            if (claimId().isNone()) {
                super.onTimeout();
            } else {
                leaving = true;
                process.outbox().send(Records.encode(new BarrierCommand.Leave(claimId())), Outbox.Waiter.NONE);
            }
        }

        @Override
        protected void onMissing() {
            if (leaving) {
                process.claims().forget(this);
                onUnavailable();
            } else {
                super.onMissing();
            }
        }

        @Override
        protected OptionalLong timedOut() {
            return OptionalLong.empty();
        }
    }
}
