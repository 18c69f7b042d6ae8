package io.zab.recipes.sim;

import io.zab.MountHost;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.SessionCommand;
import io.zab.recipes.internal.process.RecipeProcess;

/**
 * Slows the apply threads down during the faults, and adds threats and renewals. The added renewals serve only {@link RenewalChecks},
 * and also reach the moments at which a process has no session.
 */
final class Backlogs {
    private Backlogs() {}

    static void start(RecipeRun run, SimNode node) {
        act(run, node);
        node.after(run.upToLeases(0.2), () -> {
            if (run.isLoaded() && node.isOpen()) {
                start(run, node);
            }
        });
    }

    static void onThreat(RecipeRun run, SimNode node) {
        if (run.isLoaded() && node.isOpen()) {
            renew(run, node);
            if (run.oneIn(4)) {
                node.host.occupyApplyThread(run.upToLeases(1));
            } else if (run.oneIn(20)) {
                node.after(run.upToLeases(0.1), () -> run.kill(node));
            }
        }
    }

    private static void act(RecipeRun run, SimNode node) {
        renew(run, node);
        if (run.oneIn(20)) {
            node.applyNanos = run.oneIn(2) ? 0 : run.upToLeases(0.05);
        }
        // A node that joins a leader then renews before it has restored or replayed anything.
        if (node.host.readyEpoch() == 0 && run.oneIn(3)) {
            node.host.occupyApplyThread(run.upToLeases(0.4));
        }
        RecipeProcess process = node.zab().process();
        process.runLocked(() -> {
            process.session().demand();
            long session = process.session().id();
            if (run.oneIn(15)) {
                propose(node, new SessionCommand.Suspect(1 + run.random.nextInt(run.peers())));
            } else if (session != 0 && process.equals(node.server().process()) && run.oneIn(60)) {
                process.session().abandon("the simulator gave it up");
                propose(
                        node,
                        run.oneIn(2)
                                ? new SessionCommand.Close(session)
                                : new SessionCommand.ReleaseGone(node.id(), session));
            }
        });
    }

    private static void renew(RecipeRun run, SimNode node) {
        node.host.renew(3 * run.leaseNanos(), run.renewals.begin(node), _ -> {});
    }

    private static void propose(SimNode node, SessionCommand command) {
        node.propose(
                Records.encode(command),
                MountHost.Lane.CONTROL,
                node.server().process().settings().lease(),
                (_, _) -> {});
    }
}
