package io.zab.benchmarks.clients;

import io.zab.benchmarks.cluster.ClientAccess;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.recipes.Hold;
import io.zab.recipes.lock.FencedLock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** A JVM of clients that each hold a lock of their own. */
public final class Holders implements AutoCloseable {
    /** The clients per request, so that the deadline of a request does not depend on the number of all clients. */
    private static final int BATCH = 20;

    private static final int CLIENTS_PER_PROGRESS_LINE = 200;

    private record Holder(FencedLock lock, Hold hold) {}

    private final ChildJvm jvm;
    private final Consumer<String> progress;
    private int started;

    Holders(Balancer balancer, String certificate, int heapMib, Consumer<String> progress) throws IOException {
        this.progress = progress;
        jvm = new ChildJvm(
                List.of("-Xmx" + heapMib + "m", "-XX:+ExitOnOutOfMemoryError"),
                Holders.class,
                List.of(String.valueOf(balancer.port()), certificate));
    }

    /** Starts clients until there are {@code total}, and waits until each holds its lock. */
    void growTo(int total) throws Exception {
        while (started < total) {
            int next = Math.min(total, (started / BATCH + 1) * BATCH);
            Servers.ask(jvm, "start " + started + " " + next);
            started = next;
            if (started % CLIENTS_PER_PROGRESS_LINE == 0 || started == total) {
                progress.accept(started + " of " + total + " clients hold their locks");
            }
        }
    }

    /** Fails unless every client still has its first hold, and the cluster agrees. */
    void requireAllHolds() throws Exception {
        int lost = 0;
        for (int first = 0; first < started; first += BATCH) {
            int end = Math.min(started, first + BATCH);
            lost += Integer.parseInt(Servers.ask(jvm, "lost " + first + " " + end));
            if (end % CLIENTS_PER_PROGRESS_LINE == 0 || end == started) {
                progress.accept("checked " + end + " of " + started + " holds, " + lost + " lost");
            }
        }
        if (lost > 0) {
            throw new IllegalStateException(lost + " of " + started + " clients have lost their holds");
        }
    }

    @Override
    public void close() {
        jvm.close();
    }

    /**
     * Takes the balancer's port and the certificate. A request is "start" or "lost", and a range of clients. A request
     * that fails ends this JVM, so that the parent need not wait for its deadline.
     */
    public static void main(String[] arguments) {
        BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        ChildJvm.listenToParent(requests::add);
        List<Holder> holders = new ArrayList<>();
        try {
            while (true) {
                String[] words = requests.take().split(" ", -1);
                int first = Integer.parseInt(words[1]);
                int end = Integer.parseInt(words[2]);
                if (words[0].equals("lost")) {
                    ChildJvm.reply(String.valueOf(countLost(holders.subList(first, end))));
                } else {
                    holders.addAll(start(Integer.parseInt(arguments[0]), arguments[1], first, end));
                    ChildJvm.reply("started");
                }
            }
        } catch (Throwable e) {
            e.printStackTrace(System.err);
            Runtime.getRuntime().halt(1);
        }
    }

    private static List<Holder> start(int port, String certificate, int first, int end) throws Exception {
        List<FencedLock> locks = new ArrayList<>();
        List<Future<Hold>> holds = new ArrayList<>();
        for (int client = first; client < end; client++) {
            FencedLock lock = ClientAccess.connect(port, "holder", certificate).lock("lock-" + client);
            locks.add(lock);
            holds.add(lock.acquire());
        }
        List<Holder> holders = new ArrayList<>();
        for (int i = 0; i < locks.size(); i++) {
            holders.add(new Holder(locks.get(i), Waits.get(holds.get(i))));
        }
        return holders;
    }

    /** A lock that can be acquired again shows that the cluster has ended its hold. */
    private static int countLost(List<Holder> holders) throws Exception {
        List<Future<Optional<Hold>>> attempts = new ArrayList<>();
        for (Holder holder : holders) {
            if (holder.hold().isValid()) {
                attempts.add(holder.lock().tryAcquire(Duration.ZERO));
            }
        }
        int lost = holders.size() - attempts.size();
        for (Future<Optional<Hold>> attempt : attempts) {
            lost += Waits.get(attempt).isPresent() ? 1 : 0;
        }
        return lost;
    }
}
