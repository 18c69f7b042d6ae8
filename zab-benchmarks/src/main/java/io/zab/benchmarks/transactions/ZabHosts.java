package io.zab.benchmarks.transactions;

import com.google.gson.Gson;
import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.support.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** The three {@link ZabHost} processes, which start on their first request. */
final class ZabHosts implements AutoCloseable {
    /** Outlasts the longest measurement. */
    private static final Duration REPLY_LIMIT = Duration.ofHours(2);

    private final Gson json = new Gson();
    private final List<String> jvmOptions;
    private final List<ChildJvm> jvms = new ArrayList<>();
    private int clusters;

    ZabHosts(List<String> jvmOptions) {
        this.jvmOptions = jvmOptions;
    }

    /** Returns an unused number for a cluster. */
    int nextCluster() {
        return clusters++;
    }

    /** Lets all hosts act at the same time, and returns their replies. */
    <R> List<R> askAll(ZabHost.Action action, int cluster, IntFunction<Object> argument, Class<R> reply)
            throws Exception {
        for (int host = 0; host < Cluster.NODES; host++) {
            send(host, action, cluster, argument.apply(host));
        }
        List<String> lines = new ArrayList<>();
        for (ChildJvm jvm : jvms) {
            lines.add(jvm.receive(REPLY_LIMIT));
        }
        return lines.stream().map(line -> parse(line, reply)).toList();
    }

    void tellAll(ZabHost.Action action, int cluster, Object argument) throws Exception {
        askAll(action, cluster, _ -> argument, Boolean.class);
    }

    void tell(int host, ZabHost.Action action, int cluster) throws Exception {
        send(host, action, cluster, "");
        parse(jvms.get(host).receive(REPLY_LIMIT), Boolean.class);
    }

    private void send(int host, ZabHost.Action action, int cluster, Object argument) throws IOException {
        while (jvms.size() < Cluster.NODES) {
            jvms.add(new ChildJvm(jvmOptions, ZabHost.class, List.of(String.valueOf(jvms.size()))));
        }
        jvms.get(host).send(action + " " + cluster + " " + json.toJson(argument));
    }

    private <R> R parse(String line, Class<R> reply) {
        if (line.startsWith(ZabHost.FAILED)) {
            throw new IllegalStateException("A node has " + line);
        }
        return json.fromJson(line, reply);
    }

    /** Lets the JVMs exit in order, so that they write their flight recordings. */
    @Override
    public void close() throws IOException {
        try {
            for (ChildJvm jvm : jvms) {
                jvm.terminate();
            }
        } catch (Exception e) {
            throw new IOException("A JVM did not exit", e);
        } finally {
            jvms.forEach(ChildJvm::close);
        }
    }
}
