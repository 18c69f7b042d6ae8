package io.zab.benchmarks.clients;

import com.google.gson.Gson;
import io.zab.benchmarks.clients.Tenant.Grant;
import io.zab.benchmarks.clients.Tenant.Product;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.support.Figures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A JVM with one client that holds a lock, runs a job every second and keeps asking for a free lock. */
public final class Bystander implements AutoCloseable {
    private static final Gson JSON = new Gson();
    private static final long PROBE_GAP_MILLIS = 100;

    /** What the bystander saw in one case. The times are those of its requests for the free lock. */
    record Result(boolean lostHold, int dueRuns, int missedRuns, double medianMillis, double maxMillis) {
        boolean suffered() {
            return lostHold || missedRuns > 0;
        }
    }

    private final ChildJvm jvm;

    /** Waits until the job has run once. */
    Bystander(Product system, int port) throws Exception {
        jvm = new ChildJvm(List.of("-Xmx128m"), Bystander.class, List.of(system.name(), String.valueOf(port)));
        try {
            jvm.receive(Waits.LIMIT);
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    /** Takes the lock, and begins to measure. */
    void begin() throws Exception {
        Servers.ask(jvm, "begin");
    }

    /** @param time how long the load lasted, which determines the runs that were due */
    Result end(Duration time) throws Exception {
        return JSON.fromJson(Servers.ask(jvm, String.valueOf(time.toMillis())), Result.class);
    }

    @Override
    public void close() {
        jvm.close();
    }

    /** Takes the system and the port. Requests begin and end a measurement in turn. A failed call ends this JVM. */
    public static void main(String[] arguments) {
        BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        ChildJvm.listenToParent(requests::add);
        try {
            Tenant tenant = Product.valueOf(arguments[0]).connect(Integer.parseInt(arguments[1]), "bystander");
            NavigableSet<Long> runs = new ConcurrentSkipListSet<>();
            tenant.runEverySecond(runs::add);
            Waits.until("the job has run", () -> !runs.isEmpty());
            ChildJvm.reply("ready");
            while (true) {
                requests.take();
                ChildJvm.reply(JSON.toJson(measure(tenant, runs, requests)));
            }
        } catch (Throwable e) {
            e.printStackTrace(System.err);
            Runtime.getRuntime().halt(1);
        }
    }

    private static Result measure(Tenant tenant, NavigableSet<Long> runs, BlockingQueue<String> requests)
            throws Exception {
        Grant held = tenant.acquire("held");
        long began = System.currentTimeMillis();
        ChildJvm.reply("measuring");
        List<Double> probes = new ArrayList<>();
        String millis;
        do {
            long asked = System.nanoTime();
            Grant free = tenant.acquire("free");
            probes.add((System.nanoTime() - asked) / 1e6);
            free.release();
            millis = requests.poll(PROBE_GAP_MILLIS, TimeUnit.MILLISECONDS);
        } while (millis == null);

        long first = began / 1_000 + 1;
        long last = Math.max(first, (began + Long.parseLong(millis)) / 1_000);
        // A run that is only late does not count as missed.
        Waits.until("the job runs again", () -> runs.last() >= last);
        int due = (int) (last - first + 1);
        boolean kept = held.isKept();
        held.release();
        return new Result(
                !kept,
                due,
                due - runs.subSet(first, true, last, true).size(),
                Figures.median(probes, Double::doubleValue),
                Collections.max(probes));
    }
}
