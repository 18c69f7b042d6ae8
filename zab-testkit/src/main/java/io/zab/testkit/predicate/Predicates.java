package io.zab.testkit.predicate;

import java.util.List;

/** Creates the cluster invariants that the simulator checks. */
public final class Predicates {
    /** The number of simulated clients. Each moves between peers. */
    public static final int CLIENTS = 4;

    private Predicates() {}

    /**
     * Returns new instances of all invariants for one run. The model itself also rejects states that it cannot
     * represent, such as unknown batches, violations of S2 and S20, and illegal recoveries.
     */
    public static List<Predicate> all() {
        return List.of(
                // Must be first, to end a run after an undetectable rollback before another invariant fails.
                new RolledBackDoesNotCount(),
                new Contiguity(),
                new Integrity(),
                new LogMatching(),
                new OnlyTheLeaderProposes(),
                new PrimaryIntegrity(),
                new OneLeaderPerEpoch(),
                new EstablishedHoldsAll(),
                new LeaderHearsAQuorum(),
                new VotesGoToViableCandidates(),
                new EpochAboveAllShown(),
                new ReadsAreConfirmed(),
                new FullEpochsEnd(),
                new UniquePromise(),
                new QuorumPromisedFirst(),
                new EpochNotAbovePromise(),
                new CommittedNeverRemoved(),
                new SharedNeverForgotten(),
                new DurableBeforeAck(),
                new PromiseDurableFirst(),
                new CommitNeedsAQuorum(),
                new AppliedInOrder(),
                new StateEquality(),
                new SnapshotWithinDurable(),
                new CommittedSurvives(),
                new SingleOwner(),
                new StaleConnectionSilence(),
                new NoClientRecordBeforeAllVotersAcknowledgedTheFirstConfiguration(),
                new BindingUsedOnlyOnceCommitted(),
                new OnePendingConfiguration(),
                new LearnersAreInNoQuorum(),
                new VotersChangeOnRequest(),
                new DialOnlyObserversStayPassive(),
                new StatusTellsTheTruth(),
                new ClientPromises(),
                new OneRecordPerRequest(),
                new LinearizableReads(),
                new MonotonicReads(),
                new RoleWaitsForTheLog(),
                new QueuesStayBounded());
    }

    /** Returns the invariants for runs without rollbacks. */
    public static List<Predicate> withoutRollBacks() {
        return all().stream()
                .filter(predicate -> !(predicate instanceof RolledBackDoesNotCount))
                .toList();
    }

    /** Returns the invariants that hold even after a loss of quorum: all except {@link CommittedSurvives}. */
    public static List<Predicate> whateverIsLost() {
        return all().stream()
                .filter(predicate -> !(predicate instanceof CommittedSurvives))
                .toList();
    }

    /**
     * Returns the number that identifies the {@code place}-th request of the {@code process}-th process of
     * {@code peer}.
     */
    public static long request(int peer, int process, int place) {
        return ClientPromises.request(peer, process, place);
    }

    /** Returns the client that submits this request. */
    public static int client(long request) {
        return MonotonicReads.client(request);
    }
}
