package io.zab.benchmarks.clients;

import io.zab.benchmarks.cluster.ClientAccess;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.recipes.Hold;
import io.zab.recipes.lock.FencedLock;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** A JVM of clients that each hold a lock of their own. */
public final class Holders implements AutoCloseable {
    private static final int BATCH = 20;

    private final ChildJvm jvm;

    Holders(Servers servers, Balancer balancer, int heapMib) throws IOException {
        jvm = new ChildJvm(
                List.of("-Xmx" + heapMib + "m", "-XX:+ExitOnOutOfMemoryError"),
                Holders.class,
                List.of(String.valueOf(balancer.port()), servers.certificate()));
    }

    void add(int count) throws Exception {
        for (int left = count; left > 0; left -= BATCH) {
            Servers.ask(jvm, String.valueOf(Math.min(left, BATCH)));
        }
    }

    /** Fails unless every client still has its first hold, and the cluster agrees. */
    void requireAllHolds() throws Exception {
        String lost = Servers.ask(jvm, "lost");
        if (!lost.equals("0")) {
            throw new IllegalStateException(lost + " clients have lost their holds");
        }
    }

    @Override
    public void close() {
        jvm.close();
    }

    /** Takes the balancer's port and the certificate. A request is a number of clients to add, or "lost". */
    public static void main(String[] arguments) throws Exception {
        BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        ChildJvm.listenToParent(requests::add);
        Map<FencedLock, CompletableFuture<Hold>> holds = new LinkedHashMap<>();
        while (true) {
            String request = requests.take();
            if (request.equals("lost")) {
                ChildJvm.reply(String.valueOf(countLost(holds)));
                continue;
            }
            for (int i = 0; i < Integer.parseInt(request); i++) {
                FencedLock lock = ClientAccess.connect(Integer.parseInt(arguments[0]), "holder", arguments[1])
                        .lock("lock-" + holds.size());
                holds.put(lock, lock.acquire());
            }
            holds.values().forEach(CompletableFuture::join);
            ChildJvm.reply("added");
        }
    }

    private static int countLost(Map<FencedLock, CompletableFuture<Hold>> holds) throws Exception {
        int lost = 0;
        for (var each : holds.entrySet()) {
            Hold hold = each.getValue().join();
            boolean kept = hold.isValid()
                    && Waits.get(each.getKey().tryAcquire(Duration.ZERO)).isEmpty();
            lost += kept ? 0 : 1;
        }
        return lost;
    }
}
