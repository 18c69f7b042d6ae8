package io.zab.zookeeper.sim;

import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.WorkloadCampaign;
import io.zab.testkit.internal.sim.Options;
import io.zab.testkit.internal.sim.Reduction;
import io.zab.testkit.internal.sim.Setup;
import io.zab.testkit.sim.Fault;
import java.io.PrintStream;
import java.util.EnumSet;
import java.util.Set;

/**
 * Runs the ZooKeeper server in the simulator. {@code docs/internals/simulator.md} describes the options. The exit status
 * is 0 if every invariant held, and 1 otherwise.
 */
public final class ZkCampaign extends WorkloadCampaign<Activity> {
    /** Odd seeds keep their processes running, so that leases run out in them. */
    private static final Set<Fault> SURVIVABLE = EnumSet.of(
            Fault.PARTITION,
            Fault.ONE_WAY,
            Fault.ISOLATE,
            Fault.SLOW_LINK,
            Fault.PAUSE,
            Fault.SLOW_APPLY,
            Fault.DISK_STALL,
            Fault.HAND_OVER,
            Fault.BURST);

    ZkCampaign(PrintStream out) {
        super(out, "$ZK");
    }

    public static void main(String[] args) throws InterruptedException {
        System.exit(new ZkCampaign(System.out).run(args));
    }

    @Override
    protected Prepared<Activity> prepare(Plan plan) {
        long seed = plan.seed();
        Setup setup = new Setup(ZkRun.PAYLOAD_BYTES, 0, seed % 2 == 0 ? null : SURVIVABLE, true, true);
        Reduction load = plan.reduction().load(0, 0);
        int peers = plan.peers() == 0 && seed % 7 != 0 ? 3 : plan.peers();
        Options options = seed % 5 == 0
                ? Options.withMembership(seed, peers, plan.steps(), load, setup)
                : new Options(seed, peers, plan.steps(), load, setup);
        ZkRun run = new ZkRun(seed);
        return new Prepared<>(options, run, run.counts);
    }
}
