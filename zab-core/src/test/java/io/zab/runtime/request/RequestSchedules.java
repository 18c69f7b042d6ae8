package io.zab.runtime.request;

import static io.zab.runtime.Schedules.require;
import static io.zab.runtime.Schedules.start;

import io.zab.NodeListener;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.runtime.support.NodeLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** Checks under Fray that the caller gets the winner's outcome if a request's deadline races with the apply thread. */
public final class RequestSchedules {
    private final CallbackThread executor = new CallbackThread();
    private final AtomicInteger permitsReleased = new AtomicInteger();
    private final Callbacks callbacks = new Callbacks(
            executor,
            new NodeListener() {},
            ended -> permitsReleased.addAndGet(ended.size()),
            new NodeLog("test", PeerId.of(1)));
    private final PendingRead<String> read =
            new PendingRead<>(null, _ -> "answer", Duration.ofSeconds(1), 0, callbacks.stages());
    private final AtomicReference<String> winner = new AtomicReference<>();

    public void answerOrDeadlineReachesTheCaller() throws InterruptedException {
        raceWithDeadline("answer", () -> read.run(null).getAsBoolean());
    }

    public void refusalOrDeadlineReachesTheCaller() throws InterruptedException {
        raceWithDeadline("refusal", () -> read.fail(() -> new NotAppliedException("refusal")));
    }

    private void raceWithDeadline(String outcome, BooleanSupplier decide) throws InterruptedException {
        Thread callback = start(executor);
        Thread apply = start(() -> {
            decideAndDeliver(outcome, decide);
            callbacks.markDone(List.of(read));
        });
        decideAndDeliver("deadline", () -> read.fail(() -> new NotAppliedException("deadline")));
        String received = read.future().exceptionally(Throwable::getMessage).join();
        apply.join();
        executor.close();
        callback.join();

        require(winner.get().equals(received), "the " + winner + " won, but the caller received " + received);
        require(permitsReleased.get() == 1, "the permit was released " + permitsReleased + " times");
    }

    /** Delivers the request even if the other thread has decided it, as {@code NodeEffects} and {@link HeldAnswers} do. */
    private void decideAndDeliver(String outcome, BooleanSupplier decide) {
        if (decide.getAsBoolean()) {
            require(winner.compareAndSet(null, outcome), "both threads have decided the request");
        }
        callbacks.deliver(List.of(read));
    }
}
