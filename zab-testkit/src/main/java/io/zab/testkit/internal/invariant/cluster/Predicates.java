package io.zab.testkit.internal.invariant.cluster;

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
                new RolledBackPeersAreInNoQuorum(),
                new Contiguity(),
                new Integrity(),
                new LogMatching(),
                new OnlyTheLeaderProposes(),
                new PrimaryIntegrity(),
                new OneLeaderPerEpoch(),
                new LeaderCompleteness(),
                new LeaderHearsAQuorum(),
                new VotesGoToViableCandidates(),
                new EpochAboveAllReported(),
                new ReadsAreConfirmed(),
                new FullEpochsEnd(),
                new UniqueAcceptedEpoch(),
                new QuorumAcceptedEpochFirst(),
                new EpochNotAboveAccepted(),
                new CommittedNeverRemoved(),
                new SharedRecordsNeverRemoved(),
                new DurableBeforeAck(),
                new AcceptedEpochDurableFirst(),
                new CommitNeedsAQuorum(),
                new AppliedInOrder(),
                new StateEquality(),
                new SnapshotWithinDurable(),
                new CommittedSurvives(),
                new SingleOwner(),
                new StaleMessagesAreDropped(),
                new BootstrapPrecedesClientRecords(),
                new RegistrationRequiresCommit(),
                new OnePendingConfiguration(),
                new LearnersAreInNoQuorum(),
                new VotersChangeOnRequest(),
                new DialOnlyObserversStayPassive(),
                new StatusMatchesModel(),
                new ClientGuarantees(),
                new OneRecordPerRequest(),
                new LinearizableReads(),
                new MonotonicReads(),
                new RoleWaitsForTheLog(),
                new QueuesStayBounded());
    }

    /** Returns the invariants for runs without rollbacks. */
    public static List<Predicate> withoutRollBacks() {
        return all().stream()
                .filter(invariant -> !(invariant instanceof RolledBackPeersAreInNoQuorum))
                .toList();
    }

    /** Returns the invariants that hold even after a loss of quorum: all except {@link CommittedSurvives}. */
    public static List<Predicate> whateverIsLost() {
        return all().stream()
                .filter(invariant -> !(invariant instanceof CommittedSurvives))
                .toList();
    }

    /**
     * Returns the number that identifies the {@code place}-th request of the {@code process}-th process of
     * {@code peer}.
     */
    public static long request(int peer, int process, int place) {
        return ClientGuarantees.request(peer, process, place);
    }

    /** Returns the client that submits this request. */
    public static int client(long request) {
        return MonotonicReads.client(request);
    }
}
