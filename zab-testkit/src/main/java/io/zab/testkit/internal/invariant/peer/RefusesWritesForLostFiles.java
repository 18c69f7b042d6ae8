package io.zab.testkit.internal.invariant.peer;

import io.zab.PeerId;
import io.zab.protocol.Outcome;
import io.zab.protocol.WriteRequest;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A peer sends no request to a leader that the driver has reported ever since the request's submission, because no quorum of
 * disks would keep it. It refuses a request for that cause only while its own leader is reported, and never one that may be lost.
 */
final class RefusesWritesForLostFiles extends PeerInvariant {
    private static final Outcome REFUSED = new Outcome.NotApplied(Outcome.Cause.FILES_LOST);

    private Set<PeerId> reported = Collections.emptySet();
    private final Set<WriteRequest> submittedSinceReport = new LinkedHashSet<>();

    RefusesWritesForLostFiles(ProcessState state) {
        super(state, "A9");
    }

    void onReport(Set<PeerId> leaders) {
        if (!leaders.equals(reported)) {
            reported = leaders;
            submittedSinceReport.clear();
        }
    }

    void onSubmit(WriteRequest request) {
        if (!reported.isEmpty()) {
            submittedSinceReport.add(request);
        }
    }

    @Override
    void onNumbered(WriteRequest request) {
        if (mustRefuse(request) && submittedSinceReport.contains(request)) {
            throw broken("sends %s to a leader whose quorum has lost files", request);
        }
    }

    @Override
    void onSettled(WriteRequest request, Outcome outcome) {
        if (outcome.equals(REFUSED) && !mustRefuse(request)) {
            throw broken("refuses %s for lost files without cause; the reported leaders are %s", request, reported);
        }
    }

    private boolean mustRefuse(WriteRequest request) {
        PeerId leader = state.period.leads() ? state.self : state.period.leader;
        return leader != null && reported.contains(leader) && !request.mayBeLost();
    }
}
