package io.zab.server.threads;

import io.zab.Members;
import io.zab.PeerId;
import io.zab.VoterChange;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Changes the voters, by a request or by an edited peer list. */
final class Resizes {
    private static final String COMPLETES = "ResizeCompletes";

    private final OperatedRun run;

    Resizes(OperatedRun run) {
        this.run = run;
    }

    /** Shrinks five voters to three. With three, it adds two or replaces one. */
    void resize(int leaving, SplittableRandom choices) {
        run.serve();
        Deployment deployment = run.deployment;
        List<Integer> before = deployment.voters;
        List<Integer> removed = before.size() == 5
                ? List.of(leaving, run.correctVoterOtherThan(leaving))
                : choices.nextBoolean() ? List.of(leaving) : List.of();
        List<Integer> added = Stream.iterate(1, id -> id + 1)
                .filter(id -> !before.contains(id))
                .limit(2L - removed.size())
                .toList();
        List<Integer> both =
                Stream.concat(before.stream(), added.stream()).sorted().toList();
        List<Integer> after = both.stream().filter(id -> !removed.contains(id)).toList();

        removed.forEach(id -> deployment.peerLists.put(id, before));
        deployment.voters = deployment.followsPeers ? after : both;
        added.forEach(run::restart);
        run.burst(choices);
        if (deployment.followsPeers) {
            for (int id : before.stream().filter(after::contains).toList()) {
                run.restart(id);
                run.awaitReady(COMPLETES, id);
            }
        } else {
            request(before.get(choices.nextInt(before.size())), added, removed);
        }
        deployment.voters = after;
        awaitVoters();
        for (int id : removed) {
            run.stop(id);
            deployment.disks.remove(id);
            deployment.peerLists.remove(id);
        }
    }

    void request(int id, List<Integer> added, List<Integer> removed) {
        VoterChange change = VoterChange.create()
                .add(toArray(added))
                .remove(toArray(removed))
                .settingsUpdated();
        run.retry(COMPLETES, deadline -> run.node(id).admin().change(change, deadline));
    }

    private static int[] toArray(List<Integer> ids) {
        return ids.stream().mapToInt(id -> id).toArray();
    }

    void awaitVoters() {
        run.supervise(COMPLETES, () -> run.deployment.voters.stream().allMatch(this::seesListedVoters));
    }

    private boolean seesListedVoters(int id) {
        Members members = run.node(id).admin().members();
        return members.pendingVoters().isEmpty()
                && members.voters().stream().map(PeerId::value).toList().equals(run.deployment.voters);
    }

    /** One voter starts with a list that names only itself, as it would before the cluster has grown. */
    void startWithStaleList(int id, SplittableRandom choices) {
        run.serve();
        int other = run.correctVoterOtherThan(id);
        BooleanSupplier shrunk = () -> run.node(other).status().ready()
                && run.node(other).admin().members().voters().size() == 1;
        List<Integer> omitted =
                run.deployment.voters.stream().filter(voter -> voter != id).toList();
        run.deployment.peerLists.put(id, List.of(id));
        run.restart(id);
        run.loadUntil(Duration.ofSeconds(10), shrunk, choices);
        run.supervise(
                "NoLossOfVotersGoesUnnoticed",
                () -> !shrunk.getAsBoolean() || !omitted.stream().allMatch(run::isReady));
        run.deployment.peerLists.remove(id);
        run.restart(id);
        request(id, omitted, List.of());
        awaitVoters();
    }
}
