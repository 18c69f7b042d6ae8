package io.zab.testkit.record.sim;

import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.WorkloadCampaign;
import io.zab.testkit.internal.sim.Options;
import io.zab.testkit.internal.sim.Reduction;
import io.zab.testkit.internal.sim.Setup;
import io.zab.testkit.sim.Fault;
import java.io.PrintStream;
import java.util.EnumSet;
import java.util.Set;

/** Runs a replicated record in the simulator. {@code docs/internals/simulator.md} describes the options. */
public final class RecordCampaign extends WorkloadCampaign<Activity> {
    /** Odd seeds keep their processes running, so that these learn the outcomes of delayed commands. */
    private static final Set<Fault> SURVIVABLE = EnumSet.of(
            Fault.PARTITION, Fault.ISOLATE, Fault.PAUSE, Fault.CLOCK, Fault.SLOW_APPLY, Fault.HAND_OVER, Fault.BURST);

    RecordCampaign(PrintStream out) {
        super(out, "$RECORD");
    }

    public static void main(String[] args) throws InterruptedException {
        System.exit(new RecordCampaign(System.out).run(args));
    }

    @Override
    protected Prepared<Activity> prepare(Plan plan) {
        long seed = plan.seed();
        RecordRun run = new RecordRun(seed);
        Setup setup = new Setup(run.payloadBytesMax, 0, seed % 2 == 0 ? null : SURVIVABLE, true, true);
        Reduction load = plan.reduction().load(0, 0);
        int peers = plan.peers() == 0 && seed % 7 != 0 ? 3 : plan.peers();
        Options options = seed % 5 == 0
                ? Options.withMembership(seed, peers, plan.steps(), load, setup)
                : new Options(seed, peers, plan.steps(), load, setup);
        return new Prepared<>(options.forDistantPeers(), run, run.counts);
    }
}
