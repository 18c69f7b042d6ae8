package io.zab.benchmarks.clients;

import io.zab.benchmarks.clients.Tenant.Product;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.support.Runner;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/** A JVM of clients that put load on a bystander's cluster. It has a low priority, as if it ran on another machine. */
public final class Neighbours implements AutoCloseable {
    private static final int IMPORTERS = 4;
    private static final int WRITES_IN_FLIGHT = 1_000;
    private static final long BACK_OFF_MILLIS = 50;
    private static final int READERS = 20;
    private static final long WRITE_GAP_MILLIS = 2;
    private static final int DEPLOY_THREADS = 25;
    private static final int REPLICAS_PER_THREAD = 10;
    private static final int JOBS = 20;
    private static final byte[] VALUE = new byte[1_024];

    static {
        new Random(1).nextBytes(VALUE);
    }

    enum Work {
        IMPORT("writes"),
        LIST("listings"),
        WATCH("events"),
        NEVER_READ("writes"),
        DEPLOY("replicas");

        /** What {@link #completed} counts. */
        final String unit;

        Work(String unit) {
            this.unit = unit;
        }
    }

    private final ChildJvm jvm;

    /** Waits until the clients are ready. Those of a deploy connect only at the {@link #start}. */
    Neighbours(Product system, int port, Work work) throws Exception {
        jvm = new ChildJvm(
                List.of("nice"),
                List.of("-Xmx1g", "-XX:+ExitOnOutOfMemoryError"),
                Neighbours.class,
                List.of(system.name(), String.valueOf(port), work.name()));
        try {
            jvm.receive(Waits.LIMIT);
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    void start() throws Exception {
        jvm.send("start");
    }

    long completed() throws Exception {
        return Long.parseLong(Servers.ask(jvm, "count"));
    }

    /** Waits until every replica of a deploy has joined its jobs. Fails if they stop making progress. */
    void awaitReplicas() throws Exception {
        for (long joined = completed(); joined < DEPLOY_THREADS * REPLICAS_PER_THREAD; joined = completed()) {
            long before = joined;
            Waits.until("more than " + before + " replicas have joined", () -> completed() > before);
        }
    }

    @Override
    public void close() {
        jvm.close();
    }

    /** Takes the system, the port and the work. The first request starts the work, and later ones ask for its count. */
    public static void main(String[] arguments) {
        BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        ChildJvm.listenToParent(requests::add);
        try {
            LongAdder completed = new LongAdder();
            List<Callable<?>> tasks = prepare(
                    Product.valueOf(arguments[0]),
                    Integer.parseInt(arguments[1]),
                    Work.valueOf(arguments[2]),
                    completed);
            ChildJvm.reply("ready");
            requests.take();
            for (Callable<?> task : tasks) {
                var _ = Waits.inThread("neighbour", () -> haltOnFailure(task));
            }
            while (true) {
                requests.take();
                ChildJvm.reply(completed.toString());
            }
        } catch (Throwable e) {
            halt(e);
        }
    }

    /** A task that failed silently would lighten the load. */
    private static boolean haltOnFailure(Callable<?> task) {
        try {
            task.call();
        } catch (Throwable e) {
            halt(e);
        }
        return true;
    }

    private static void halt(Throwable cause) {
        cause.printStackTrace(System.err);
        Runtime.getRuntime().halt(1);
    }

    private static List<Callable<?>> prepare(Product system, int port, Work work, LongAdder completed)
            throws Exception {
        Callable<Tenant> connect = () -> system.connect(port, "neighbour");
        Tenant writer = connect.call();
        writer.createKeys(VALUE);
        List<Callable<?>> tasks = new ArrayList<>();
        switch (work) {
            case IMPORT -> {
                for (int i = 0; i < IMPORTERS; i++) {
                    Tenant importer = connect.call();
                    tasks.add(() -> write(importer, 0, completed));
                }
            }
            case LIST -> {
                for (int i = 0; i < READERS; i++) {
                    Tenant reader = connect.call();
                    tasks.add(() -> repeat(Integer.MAX_VALUE, reader::listKeys, completed));
                }
            }
            case WATCH -> {
                for (int i = 0; i < READERS; i++) {
                    connect.call().watchKeys(completed::increment);
                }
                tasks.add(() -> write(writer, WRITE_GAP_MILLIS, new LongAdder()));
            }
            case NEVER_READ -> {
                Balancer relay = new Balancer(List.of(port));
                for (int i = 0; i < READERS; i++) {
                    system.connect(relay.port(), "neighbour").watchKeys(() -> {});
                }
                relay.stopReadingFromServers();
                tasks.add(() -> write(writer, WRITE_GAP_MILLIS, completed));
            }
            case DEPLOY -> {
                for (int i = 0; i < DEPLOY_THREADS; i++) {
                    tasks.add(() ->
                            repeat(REPLICAS_PER_THREAD, () -> connect.call().joinJobs(JOBS), completed));
                }
            }
        }
        return tasks;
    }

    /** Overwrites the keys in turn, and backs off after a refusal. */
    private static boolean write(Tenant tenant, long gapMillis, LongAdder completed) throws Exception {
        Semaphore window = new Semaphore(WRITES_IN_FLIGHT);
        AtomicBoolean refused = new AtomicBoolean();
        for (int key = 0; ; key = (key + 1) % Tenant.KEYS) {
            window.acquire();
            var _ = tenant.put(key, VALUE).whenComplete((_, failure) -> {
                if (failure == null) {
                    completed.increment();
                } else {
                    refused.set(true);
                }
                window.release();
            });
            TimeUnit.MILLISECONDS.sleep(refused.getAndSet(false) ? BACK_OFF_MILLIS : gapMillis);
        }
    }

    /** Runs a step until it has succeeded this often, and backs off after a failure. */
    private static boolean repeat(int times, Runner.Step step, LongAdder completed) throws InterruptedException {
        for (int done = 0; done < times; ) {
            try {
                step.run();
                completed.increment();
                done++;
            } catch (Exception _) {
                Thread.sleep(BACK_OFF_MILLIS);
            }
        }
        return true;
    }
}
