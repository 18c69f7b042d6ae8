package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.MountListener;
import io.zab.Snapshot;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.concurrent.StageExecutor;
import io.zab.concurrent.ZabFuture;
import io.zab.protocol.DriverControl;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The apply thread wakes the recipes' waiters before it runs the application's code, which may block. */
@Tag("integration")
@Timeout(90)
class DeferredWakeupTest {
    private record Action(BooleanSupplier action) implements TypedStateMachine<Long, Boolean> {
        @Override
        public Boolean apply(Long command, Transaction transaction) {
            return action.getAsBoolean();
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private static final class Unordered extends StageExecutor {
        @Override
        public void execute(Runnable completion) {
            completion.run();
        }

        @Override
        protected boolean isOrdered() {
            return false;
        }

        @Override
        protected boolean isOccupiedByCaller() {
            return false;
        }

        @Override
        protected String spareThreadName() {
            return "spare";
        }
    }

    @Test
    void grantIsNotHeldBackByABlockedTransactionOfTheSameBatch() throws Exception {
        ZabFuture<Boolean> grant = new ZabFuture<>(new Unordered());
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        Thread waiter = new Thread(() -> woken.complete(grant.join()));
        waiter.setDaemon(true);
        waiter.start();
        BackupNodes.await("the waiter to park", () -> waiter.getState() == Thread.State.WAITING);
        Action granting = new Action(() -> {
            grant.decide(() -> grant.complete(true));
            return true;
        });
        Action blocking = new Action(
                () -> woken.completeOnTimeout(false, 20, TimeUnit.SECONDS).join());
        var own = Mount.withListener(256, "recipes", 1, Codec.longs(), granting, new MountListener() {});
        var application = Mount.of(1, "application", 1, Codec.longs(), blocking);
        try (ZabNode node = ZabNode.builder()
                .id(1)
                .peers(BackupNodes.ONE)
                .storage(Storage.inMemory())
                .transport(new InMemoryNetwork().transport(1))
                .proposeTimeout(BackupNodes.LONG)
                .mount(own)
                .mount(application)
                .start()) {
            node.awaitMountsActive(BackupNodes.LONG);
            CompletableFuture<CompletableFuture<Boolean>> second = new CompletableFuture<>();

            // Both proposals are queued before the next round, so they share a batch.
            ((DriverControl) node).runOnProtocolThread(() -> {
                var _ = own.propose(1L);
                second.complete(application.propose(2L));
            });

            assertThat(second.join().join()).isTrue();
        }
    }
}
