package io.zab.recipes.internal.process.lock;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.NodeClosedException;
import io.zab.ZabException;
import io.zab.recipes.Hold;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.election.Candidacy;
import io.zab.recipes.election.Election;
import io.zab.recipes.election.LeaderTask;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.process.IgnoredInterrupts;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.SessionHold;
import io.zab.recipes.internal.process.StateListener;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The threads of {@link Election#run}, one per candidacy. */
public final class Candidates implements StateListener {
    private static final long RETRY_SECONDS = 1;

    private final RecipeProcess process;
    private final Set<Candidate> running = ConcurrentHashMap.newKeySet();
    private int pruneAtSize;

    public Candidates(RecipeProcess process) {
        this.process = process;
        process.observe(this);
    }

    Candidacy start(LockRequests requests, LeaderTask task) {
        process.requireOpen();
        Candidate candidate = new Candidate(requests, task);
        process.runLocked(() -> {
            process.requireOpen();
            // Pruning only when the set has doubled keeps the cost per start constant.
            if (running.size() >= pruneAtSize) {
                running.removeIf(each -> each.isClosed() && !each.thread.isAlive());
                pruneAtSize = 2 * running.size();
            }
            running.add(candidate);
        });
        try {
            candidate.thread.start(); // This waits for the operating system, so it must not hold the monitor.
        } catch (RuntimeException | Error noThread) {
            candidate.close();
            throw noThread;
        }
        return candidate;
    }

    @Override
    public void onClose(NodeClosedException closed) {
        running.forEach(Candidate::close);
    }

    /** Returns the threads that may still be alive. Any thread. */
    public List<Thread> threads() {
        return running.stream().map(candidate -> candidate.thread).toList();
    }

    private final class Candidate implements Candidacy {
        private final LockRequests requests;
        private final LeaderTask task;
        private final String label;
        private final Thread thread;
        private final CountDownLatch closed = new CountDownLatch(1);
        private volatile @Nullable Hold leadership;

        Candidate(LockRequests requests, LeaderTask task) {
            this.requests = requests;
            this.task = task;
            this.label = Kind.ELECTION.named(requests.name);
            this.thread = Thread.ofPlatform()
                    .daemon()
                    .name("zab-recipes-" + process.settings().self() + "-" + label)
                    .uncaughtExceptionHandler((_, failure) -> process.host().fail(failure))
                    .unstarted(this::campaign);
        }

        private boolean isClosed() {
            return closed.getCount() == 0;
        }

        private void campaign() {
            while (!isClosed()) {
                try {
                    if (!runOnce()) {
                        closed.await(RETRY_SECONDS, TimeUnit.SECONDS);
                    }
                } catch (InterruptedException _) {
                    // The loop's condition decides whether to continue.
                }
            }
        }

        /** Returns false if the next attempt should wait. */
        private boolean runOnce() throws InterruptedException {
            SessionHold hold;
            try {
                hold = (SessionHold) requests.acquireBlocking(1);
            } catch (SessionLostException | NodeClosedException e) {
                return e instanceof SessionLostException;
            } catch (ZabException e) {
                LOG.warn("Cannot enter {}; trying again: {}", label, e.getMessage());
                return false;
            }
            synchronized (process) {
                if (isClosed() || !hold.isValid()) {
                    hold.close();
                    return true;
                }
                process.beginManagedTask();
                hold.onLoss(this::interrupt);
            }
            try {
                return lead(hold);
            } finally {
                leadership = null;
                synchronized (process) {
                    hold.close();
                    process.endManagedTask();
                }
                Thread.interrupted(); // An interrupt that was meant for the task.
            }
        }

        private boolean lead(Hold hold) {
            leadership = hold;
            try {
                task.run(hold);
                return true;
            } catch (Throwable t) {
                boolean askedToStop = t instanceof InterruptedException && (isClosed() || !hold.isValid());
                if (!askedToStop) {
                    LOG.warn("The task of {} threw an exception; this node resigns and enters again", label, t);
                }
                return askedToStop;
            }
        }

        @Override
        public boolean isLeader() {
            Hold hold = leadership;
            return hold != null && hold.isValid();
        }

        @Override
        public void close() {
            if (!isClosed()) {
                closed.countDown();
                interrupt();
            }
        }

        private void interrupt() {
            thread.interrupt();
            Hold hold = leadership;
            if (hold != null) {
                process.runLocked(() -> IgnoredInterrupts.watch(process, label, thread, () -> hold.equals(leadership)));
            }
        }
    }
}
