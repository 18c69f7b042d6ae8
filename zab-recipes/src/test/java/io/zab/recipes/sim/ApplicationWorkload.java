package io.zab.recipes.sim;

import io.zab.Codec;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.process.job.TaskStarter;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.JobRunner;
import io.zab.recipes.job.Schedule;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Two applications claim one job, and each has a job of its own. One of them is being renamed. The other runs on one peer,
 * and changes its namespace at every restart.
 */
final class ApplicationWorkload implements RecipeWorkload {
    private static final Codec<JobCommand> JOBS = Codec.records(JobCommand.class);
    private static final int INVOICES_PEER = 3;

    private final RecipeRun run;
    private final Map<SimNode, List<JobRunner>> runners = new LinkedHashMap<>();
    private final Map<String, String> owners = new TreeMap<>();
    /** The sessions of the application that changes its namespace, if they have had a claim. */
    private final Map<Long, String> namespaces = new TreeMap<>();

    private int deploys;
    private boolean contestedJobRan;

    ApplicationWorkload(RecipeRun run) {
        this.run = run;
    }

    private static String serviceOf(int peer) {
        return peer == INVOICES_PEER ? "invoices" : "carts";
    }

    @Override
    public void onStart(SimNode node) {
        Application application;
        if (node.id() == INVOICES_PEER) {
            application = new Application("invoices", "", "deploy" + (run.isLoaded() ? ++deploys : deploys));
        } else {
            application = run.oneIn(2) ? new Application("carts", "", "") : new Application("baskets", "carts", "");
        }
        node.zab().process().setApplication(application);
    }

    @Override
    public void act(SimNode node) {
        if (!runners.containsKey(node)) {
            runners.put(node, List.of(deploy(node, "contested"), deploy(node, serviceOf(node.id()))));
        } else if (run.oneIn(4)) {
            undeploy(node);
        }
    }

    private JobRunner deploy(SimNode node, String name) {
        Schedule schedule = Schedule.every(Duration.ofMillis(run.leaseNanos() / 1_000_000 + node.id() % 4));
        return node.zab().job(name, schedule, JobOptions.defaults()).launchWith(new TaskStarter() {
            @Override
            public void launch(JobRun started, Consumer<Throwable> onEnd) {
                contestedJobRan |= !run.isLoaded() && name.equals("contested");
                node.after(0, () -> onEnd.accept(null));
            }

            @Override
            public void interrupt() {}
        });
    }

    private void undeploy(SimNode node) {
        runners.remove(node).forEach(runner -> run.expect(node, runner.stop(), _ -> {}));
    }

    @Override
    public void afterRecord(LogEntry entry) {
        if (!(entry.command(LogEntry.JOBS, JOBS) instanceof JobCommand.Join join)
                || !Boolean.TRUE.equals(entry.result())) {
            return;
        }
        String service = serviceOf(run.clients.homeOf(entry.proposer()));
        String owner = owners.computeIfAbsent(join.name(), _ -> service);
        run.check(owner.equals(service), "OneOwner", "%s joined job %s of %s", service, join.name(), owner);
        if (run.clients.homeOf(entry.proposer()) == INVOICES_PEER) {
            ReplicatedState state = run.reference().state();
            long session = join.runner().session();
            namespaces.put(session, state.applications().of(session).namespace());
            namespaces.keySet().removeIf(each -> state.sessions().get(each) == null);
            run.check(
                    namespaces.values().stream().distinct().count() == 1,
                    "OneNamespace",
                    "the sessions %s have claims",
                    namespaces);
        }
    }

    /** The owner must run the contested job while every node claims it. Then all runners stop. */
    @Override
    public String settle() {
        runners.keySet().removeIf(node -> !node.isOpen());
        if (contestedJobRan) {
            List.copyOf(runners.keySet()).forEach(this::undeploy);
            return null;
        }
        run.openNodes().stream().filter(node -> !runners.containsKey(node)).forEach(this::act);
        return "the contested job has not run since the faults ended";
    }
}
