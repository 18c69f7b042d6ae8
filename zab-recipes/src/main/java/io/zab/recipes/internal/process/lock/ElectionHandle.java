package io.zab.recipes.internal.process.lock;

import io.zab.recipes.Hold;
import io.zab.recipes.election.Candidacy;
import io.zab.recipes.election.Election;
import io.zab.recipes.election.Leader;
import io.zab.recipes.election.LeaderInfo;
import io.zab.recipes.election.LeaderTask;
import io.zab.recipes.election.LeaderWatch;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.lock.Holder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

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
        return requests.process.query(
                new Query.LeaderOf(requests.name),
                answer -> leaderIn(answer).map(leader -> new Leader(leader.peer(), leader.token())));
    }

    @Override
    public CompletableFuture<Optional<LeaderInfo>> leaderInfo() {
        return requests.process.query(new Query.LeaderOf(requests.name), ElectionHandle::leaderIn);
    }

    static Optional<LeaderInfo> leaderIn(Answer answer) {
        return answer.first(View.Elected.class).map(View.Elected::leader);
    }

    @Override
    public LeaderWatch watch(Consumer<Optional<LeaderInfo>> listener) {
        return requests.shared.watches().watch(requests.name, Objects.requireNonNull(listener, "listener"));
    }

    @Override
    public Election withPayload(String payload) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(payload)) {
            throw new IllegalArgumentException(
                    "The payload " + Checks.quote(payload) + " has an unpaired surrogate. Use valid Unicode");
        }
        byte[] bytes = payload.getBytes(StandardCharsets.UTF_8);
        Checks.require(Checks.value(bytes));
        return new ElectionHandle(requests.withPayload(bytes), candidates);
    }

    @Override
    public Election withMaxHoldTime(Duration time) {
        return new ElectionHandle(requests.withMaxHoldTime(time), candidates);
    }

    @Override
    public CompletableFuture<List<Holder>> holders() {
        return requests.holders();
    }

    @Override
    public CompletableFuture<Boolean> forceRelease(long token) {
        return requests.forceRelease(token);
    }
}
