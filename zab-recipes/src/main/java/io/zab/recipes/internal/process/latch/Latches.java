package io.zab.recipes.internal.process.latch;

import io.zab.MountHost;
import io.zab.NodeClosedException;
import io.zab.concurrent.ZabFuture;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.LatchCommand;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Scheduler;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.internal.process.Wait;
import io.zab.recipes.latch.Latch;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The latch handles of one process, and its callers that wait for a latch. Waiting is local and writes nothing. */
public final class Latches implements StateListener {
    private final RecipeProcess process;
    /** By latch name; no set is empty. */
    private final Map<String, Set<Waiter>> waiters = new LinkedHashMap<>();

    public Latches(RecipeProcess process) {
        this.process = process;
        process.observe(this);
    }

    public Latch handle(String name, int count) {
        Checks.require(Checks.first(Checks.name("name", name), Checks.range("the count", count, 1, Limits.PARTIES)));
        return new Handle(name, count);
    }

    @Override
    public void afterRecord() {
        String opened = process.views().openedLatch();
        if (opened != null) {
            List.copyOf(waiters.getOrDefault(opened, Set.of())).forEach(Waiter::check);
        }
    }

    @Override
    public void afterRestore() {
        if (process.views().restoresAnswers()) {
            allWaiters().forEach(Waiter::check);
        }
    }

    @Override
    public void onClose(NodeClosedException closed) {
        allWaiters().forEach(waiter -> waiter.finish(null, closed));
    }

    private List<Waiter> allWaiters() {
        return waiters.values().stream().flatMap(Set::stream).toList();
    }

    private final class Handle implements Latch {
        private final String name;
        private final int count;

        Handle(String name, int count) {
            this.name = name;
            this.count = count;
        }

        @Override
        public CompletableFuture<Void> countDown(String participant) {
            return process.submit(
                    Checks.name("participant", participant),
                    new LatchCommand.CountDown(name, count, participant),
                    RecipeProcess::noResult);
        }

        @Override
        public CompletableFuture<Boolean> await(Duration wait) {
            Waiter waiter = new Waiter(this, Checks.nanos(wait));
            ZabFuture<Boolean> future = process.operation(
                    ZabFuture.withdrawable(process.host().stageExecutor()), waiter::begin, Boolean.class::cast);
            future.onCompletion(() -> {
                process.runLocked(() -> {
                    waiter.finish(false, null); // Frees the waiter if the caller has cancelled it.
                });
            });
            return future;
        }

        @Override
        public CompletableFuture<Integer> remaining() {
            return process.query(new Query.Remaining(name, count), answer -> (int) answer.amount());
        }

        @Override
        public CompletableFuture<Boolean> delete() {
            return process.submit(null, new LatchCommand.Delete(name), Boolean.class::cast);
        }
    }

    private final class Waiter {
        private final Handle latch;
        private final Query.Remaining query;
        private final Runnable onChange = this::check;
        private final long waitNanos;
        /** Null unless it is waiting. */
        private RecipeHost.@Nullable Completion completion;

        private Scheduler.@Nullable Alarm alarm;
        /** Until the read barrier is passed, this process may still see an open latch that has since been deleted. */
        private boolean upToDate;

        Waiter(Handle latch, long waitNanos) {
            this.latch = latch;
            this.query = new Query.Remaining(latch.name, latch.count);
            this.waitNanos = waitNanos;
        }

        void begin(RecipeHost.Completion begun) {
            long deadline = process.scheduler().now() + waitNanos;
            process.runLocked(() -> {
                completion = begun;
                waiters.computeIfAbsent(latch.name, _ -> new LinkedHashSet<>()).add(this);
                if (process.isClosed()) {
                    finish(null, process.closedException());
                } else if (waitNanos > 0) {
                    giveUpAt(deadline + Math.max(0, Wait.FIRST_ANSWER_NANOS - waitNanos));
                    follow();
                }
            });
            Duration timeout = waitNanos > 0
                    ? Duration.ofNanos(waitNanos + Wait.FIRST_ANSWER_NANOS)
                    : process.settings().proposeTimeout();
            process.views().read(query, MountHost.Lane.DIRECT_WAITING, timeout, (result, failure) -> {
                if (!(result instanceof Answer answer)) {
                    finish(null, failure);
                } else if (completion != null) {
                    upToDate = true;
                    giveUpAt(deadline);
                    finishIfOpen(answer);
                    if (waitNanos > 0 && process.views().followed(query).refusal() != null) {
                        check(); // A client's server has declined the subscription.
                    }
                }
            });
        }

        private void follow() {
            try {
                process.views().follow(query, onChange);
            } catch (LimitExceededException e) {
                finish(null, e);
            }
        }

        private void giveUpAt(long time) {
            if (alarm != null) {
                alarm.cancel();
            }
            alarm = process.scheduler().at(time, () -> finish(false, null));
        }

        void check() {
            finishIfOpen(process.views().followed(query));
        }

        private void finishIfOpen(Answer remaining) {
            Refusal refusal = remaining.refusal();
            if (process.host().isSuspended()) {
                finish(null, RecipeProcess.suspendedException());
            } else if (upToDate && (refusal != null || remaining.amount() == 0)) {
                finish(refusal != null ? refusal : true, null);
            }
        }

        void finish(@Nullable Object result, @Nullable Throwable failure) {
            RecipeHost.Completion pending = completion;
            if (pending == null) {
                return;
            }
            completion = null;
            process.views().unfollow(query, onChange);
            waiters.computeIfPresent(latch.name, (_, set) -> set.remove(this) && set.isEmpty() ? null : set);
            if (alarm != null) {
                alarm.cancel();
            }
            pending.complete(result, failure);
        }
    }
}
