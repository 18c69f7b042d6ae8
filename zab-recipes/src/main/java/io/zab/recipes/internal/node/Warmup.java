package io.zab.recipes.internal.node;

import io.zab.Codec;
import io.zab.MountHost;
import io.zab.PeerId;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.concurrent.StageExecutor;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.Recipe;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.job.TaskStarter;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads and links a recipe's code, by using it once on a scratch node that has no threads, files or links.
 *
 * <p>A first use defines about a hundred classes, most of them lambdas, which only running them can link. On the real node that
 * would happen under the monitor and on the apply thread. Renewals need both, so a process with little CPU would lose its holds.
 */
final class Warmup extends StageExecutor implements RecipeHost {
    private static final String NAME = "warm-up";
    private static final PeerId SELF = PeerId.of(1);
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration STEP = Duration.ofMillis(100);
    /** This includes a renewal. */
    private static final int STEPS_MIN = 5;

    private static final int STEPS_MAX = 100;
    private static final AtomicIntegerArray STARTED = new AtomicIntegerArray(Recipe.values().length);

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final RecipeNode node = new RecipeNode(this);
    private long nanos;
    private int records;
    private boolean used;

    private Warmup() {}

    /** Runs the warm-up on the calling thread, unless another thread of this JVM has begun it. */
    static void runOnce(Recipe recipe) {
        if (STARTED.get(recipe.ordinal()) == 0 && STARTED.compareAndSet(recipe.ordinal(), 0, 1)) {
            try {
                var _ = run(recipe);
            } catch (RuntimeException _) {
                // The real use is only slower, and reports any real problem.
            }
        }
    }

    /** Returns whether the recipe has called the code that stands for the application's. */
    static boolean run(Recipe recipe) {
        return new Warmup().useAndRun(recipe);
    }

    private boolean useAndRun(Recipe recipe) {
        node.process().start(new Settings(SELF, 0, LEASE, true, Timeouts.defaults(), LEASE, () -> 1 << 20));
        node.onLeading(1);
        use(recipe, node.engine());
        for (int step = 0; step < STEPS_MIN || (step < STEPS_MAX && !used); step++) {
            nanos += STEP.toNanos();
            var _ = node.process().poll();
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        }
        return used;
    }

    private void use(Recipe recipe, Engine zab) {
        Standin application = new Standin();
        var _ = switch (recipe) {
            case LOCK -> zab.lock(NAME).acquire().thenCompose(Hold::release).thenRun(() -> used = true);
            case QUEUE -> {
                var queue = zab.queue(NAME, Codec.strings(), QueueOptions.defaults());
                var _ = queue.consume(1, ConsumerOptions.defaults().executor(this), _ -> used = true);
                yield queue.offer(NAME);
            }
            case JOB ->
                zab.job(NAME, Schedule.every(Duration.ofSeconds(1)), JobOptions.defaults())
                        .launchWith(application);
            case WORK_GROUP -> {
                var group = zab.workGroup(NAME, WorkOptions.defaults());
                var _ = group.join(NAME, 1, application);
                yield group.put(NAME, 1);
            }
        };
    }

    private final class Standin implements TaskStarter, WorkHandler {
        @Override
        public void launch(JobRun run, Consumer<@Nullable Throwable> onEnd) {
            used = true;
            tasks.add(() -> onEnd.accept(null));
        }

        @Override
        public void interrupt() {}

        @Override
        public void start(String item, Hold hold) {
            used = true;
        }

        @Override
        public CompletionStage<?> stop(String item) {
            return CompletableFuture.completedFuture(true);
        }
    }

    @Override
    public void propose(byte[] record, MountHost.Lane lane, Duration deadline, Completion completion) {
        tasks.add(() -> {
            Instant time = Instant.ofEpochMilli(wallMillis());
            Object result =
                    node.apply(record, new Transaction(Zxid.of(1, ++records), SELF, time, ByteBuffer.wrap(record)));
            node.process().runLocked(() -> completion.complete(result, null));
        });
    }

    @Override
    public void readBarrier(MountHost.Lane lane, Duration deadline, Completion completion) {
        tasks.add(() -> node.process().runLocked(() -> completion.complete(Zxid.NONE, null)));
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public long wallMillis() {
        return Duration.ofNanos(nanos).toMillis();
    }

    @Override
    public Set<Integer> voters() {
        return Set.of(SELF.value());
    }

    @Override
    public boolean isActive() {
        return true;
    }

    @Override
    public boolean isReachable(int peer) {
        return true;
    }

    @Override
    public void wakeUp() {}

    @Override
    public void dispatch(Runnable task) {
        tasks.add(task);
    }

    @Override
    public StageExecutor stageExecutor() {
        return this;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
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
        return NAME;
    }
}
