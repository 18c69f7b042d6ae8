package io.zab.benchmarks.replication;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.voter.Layout;
import io.zab.benchmarks.voter.Product;
import io.zab.benchmarks.voter.VoterJvm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The voters of one system, in one new JVM or in a new JVM each. */
public final class JvmCluster implements AutoCloseable {
    /** A leader that all voters follow. */
    public record Leader(int voter, long epoch) {}

    private final Layout layout;
    private final IntFunction<List<String>> launchers;
    private final List<String> jvmOptions;
    private final List<VoterJvm> jvms = new ArrayList<>();

    private JvmCluster(Layout layout, IntFunction<List<String>> launchers, List<String> jvmOptions) {
        this.layout = layout;
        this.launchers = launchers;
        this.jvmOptions = jvmOptions;
    }

    /** Starts the cluster that a row needs. */
    static JvmCluster start(Product product, Workload workload, Path directory, List<String> jvmOptions)
            throws Exception {
        List<Integer> ports = Loopback.freePorts(workload.voters() * Layout.PORTS_PER_VOTER);
        Layout layout = new Layout(product, ports, directory.toAbsolutePath().toString());
        List<String> options = new ArrayList<>(jvmOptions);
        options.add("-D" + VoterJvm.TYPED_PROPERTY + "=" + (workload == Workload.TYPED));
        options.add("-D" + VoterJvm.MOUNT_PROPERTY + "=" + workload.usesMount());
        return start(layout, workload.hasJvmPerVoter() ? workload.voters() : 1, _ -> List.of(), options);
    }

    /** Starts the JVMs together, each through its launcher, and then the voters one after the other. */
    public static JvmCluster start(
            Layout layout, int jvmCount, IntFunction<List<String>> launchers, List<String> jvmOptions)
            throws Exception {
        JvmCluster cluster = new JvmCluster(layout, launchers, jvmOptions);
        try {
            for (int jvm = 0; jvm < jvmCount; jvm++) {
                cluster.jvms.add(new VoterJvm(launchers.apply(jvm), jvmOptions));
            }
            layout.product().prepare(layout);
            for (int voter = 0; voter < layout.voters(); voter++) {
                cluster.jvm(voter).start(voter, layout);
            }
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    Layout layout() {
        return layout;
    }

    int voters() {
        return layout.voters();
    }

    public VoterJvm jvm(int voter) {
        return jvms.get(voter % jvms.size());
    }

    List<Long> pids() {
        return jvms.stream().map(jvm -> jvm.process().pid()).toList();
    }

    /** Waits until all voters serve in the same epoch, and one of them leads. */
    public Leader awaitLeader() throws Exception {
        return Waits.untilPresent("all voters of " + layout.product().label() + " follow one leader", this::leader);
    }

    private Optional<Leader> leader() throws Exception {
        List<VoterJvm.Status> statuses = new ArrayList<>();
        for (int voter = 0; voter < voters(); voter++) {
            statuses.add(jvm(voter).status(voter));
        }
        long epoch = statuses.getFirst().epoch();
        if (epoch == 0 || statuses.stream().anyMatch(status -> status.epoch() != epoch)) {
            return Optional.empty();
        }
        return IntStream.range(0, voters())
                .filter(voter -> statuses.get(voter).leader())
                .mapToObj(voter -> new Leader(voter, epoch))
                .findAny();
    }

    /** Replaces the JVM of a voter that has its own. The voter keeps its data. */
    void restart(int voter) throws Exception {
        restart(voter, jvmOptions);
    }

    /** Does the same with other options for the new JVM. */
    void restart(int voter, List<String> options) throws Exception {
        jvms.get(voter).close();
        jvms.set(voter, new VoterJvm(launchers.apply(voter), options));
        jvms.get(voter).start(voter, layout);
    }

    @Override
    public void close() {
        jvms.forEach(VoterJvm::close);
    }
}
