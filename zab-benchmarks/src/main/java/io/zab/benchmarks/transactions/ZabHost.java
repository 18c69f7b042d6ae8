package io.zab.benchmarks.transactions;

import com.google.gson.Gson;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.ChildJvm;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * One of zab's three JVMs. It runs one node of each open cluster, and outlives them, so that new clusters find compiled code.
 * A request is an action, a cluster's number and an argument in JSON.
 */
public final class ZabHost {
    static final String FAILED = "failed: ";

    enum Action {
        START,
        LEADS,
        FILL,
        BEGIN,
        RUN,
        COUNTERS,
        CHECK,
        STOP
    }

    /** The argument of {@link Action#RUN}. */
    record Run(int callers, long rampMillis, long measuredMillis) {}

    private final Gson json = new Gson();
    private final Map<String, ZabReplica<?, ?>> replicas = new HashMap<>();
    private final int index;

    private ZabHost(int index) {
        this.index = index;
    }

    /** Takes the index of its nodes, from 0. */
    public static void main(String[] arguments) throws InterruptedException {
        BlockingQueue<String> requests = new ArrayBlockingQueue<>(1);
        ChildJvm.listenToParent(requests::add);
        ZabHost host = new ZabHost(Integer.parseInt(arguments[0]));
        while (true) {
            String[] words = requests.take().split(" ", 3);
            try {
                ChildJvm.reply(host.json.toJson(host.answer(Action.valueOf(words[0]), words[1], words[2])));
            } catch (Throwable t) {
                t.printStackTrace(System.err);
                ChildJvm.reply(FAILED + t.toString().replace('\n', ' '));
            }
        }
    }

    private Object answer(Action action, String cluster, String argument) throws Exception {
        if (action == Action.START) {
            ZabReplica.Setup setup = json.fromJson(argument, ZabReplica.Setup.class);
            replicas.put(cluster, new ZabReplica<>(index, setup, setup.row().workload(setup.scale())));
        }
        ZabReplica<?, ?> replica = Objects.requireNonNull(replicas.get(cluster), "The node has not started");
        switch (action) {
            case LEADS -> {
                return replica.leads();
            }
            case RUN -> {
                Run run = json.fromJson(argument, Run.class);
                return replica.run(
                        run.callers,
                        new Timing(Duration.ofMillis(run.rampMillis), Duration.ofMillis(run.measuredMillis)));
            }
            case COUNTERS -> {
                return replica.callers.counters();
            }
            case START -> {}
            case FILL -> replica.client.fill();
            case BEGIN -> replica.client.begin();
            case CHECK -> replica.callers.check(json.fromJson(argument, long[].class));
            case STOP -> {
                replicas.remove(cluster);
                replica.close();
            }
        }
        return true;
    }
}
