package io.zab.recipes.internal.lock;

import io.zab.recipes.Hold;
import io.zab.recipes.election.Candidacy;
import io.zab.recipes.election.Election;
import io.zab.recipes.election.Leader;
import io.zab.recipes.election.LeaderTask;
import io.zab.recipes.internal.state.Kind;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** An election: an exclusive lock whose holder is the leader. */
public final class ElectionHandle implements Election {
    private final LockRequests requests;
    private final Candidates candidates;

    public ElectionHandle(LockRequests requests, Candidates candidates) {
        this.requests = requests;
        this.candidates = candidates;
    }

    @Override
    public Candidacy run(LeaderTask task) {
        return candidates.start(requests, Objects.requireNonNull(task, "task"));
    }

    @Override
    public CompletableFuture<Hold> campaign() {
        return requests.acquire(1);
    }

    @Override
    public CompletableFuture<Optional<Leader>> leader() {
        return requests.client.read(Kind.ELECTION, requests.name, () -> requests.locks.holderOf(requests.name));
    }
}
