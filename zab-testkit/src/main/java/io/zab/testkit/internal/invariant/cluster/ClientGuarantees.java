package io.zab.testkit.internal.invariant.cluster;

import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.testkit.internal.model.ModelPeer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * S24 to S26: each request takes effect at most once, and the outcome reported to the client is true. The requests of
 * one process take effect in submission order, skipping only those that failed.
 *
 * <p>A request is identified by the number at the start of its payload; see {@link #request}.
 */
final class ClientGuarantees extends Predicate {
    private enum Reported {
        NOTHING,
        APPLIED,
        NOT_APPLIED,
        UNKNOWN,
        RESULT_LOST
    }

    private static final class RequestState {
        private Reported reported = Reported.NOTHING;
        private long effect;
    }

    /** The requests of one process, in submission order. */
    private static final class Stream {
        private final List<RequestState> requests = new ArrayList<>();
        private int next;
    }

    private final Map<Long, Stream> streams = new LinkedHashMap<>();
    private Zxid accounted = Zxid.NONE;

    ClientGuarantees() {
        super("S24-S26");
    }

    /** Packs a peer id, a process incarnation and a position into a request number. */
    static long request(int peer, int process, int place) {
        return (long) peer << 56 | (long) process << 32 | place;
    }

    private Stream stream(long request) {
        return streams.computeIfAbsent(request >>> 32, _ -> new Stream());
    }

    private RequestState stateOf(long request) {
        return stream(request).requests.get((int) request);
    }

    /** Formats a request number lazily, for violation messages. */
    private record RequestName(long request) {
        @Override
        public String toString() {
            return "request " + (int) request + " of process " + (int) (request >>> 32 & 0xFFFFFF) + " of peer "
                    + (request >>> 56);
        }
    }

    @Override
    public void submitted(ModelPeer peer, long request) {
        stream(request).requests.add(new RequestState());
    }

    @Override
    public void effect(ModelPeer peer, Transaction record) {
        if (!record.zxid().isAfter(accounted)) {
            return;
        }
        accounted = record.zxid();
        long request = record.payload().getLong(0);
        Stream stream = stream(request);
        int place = (int) request;
        RequestState one = stream.requests.get(place);
        check(
                one.effect == 0,
                "%s takes effect at %s, but already did at %s",
                new RequestName(request),
                record.zxid(),
                new Zxid(one.effect));
        check(
                one.reported != Reported.NOT_APPLIED,
                "%s takes effect at %s, but was reported as not applied",
                new RequestName(request),
                record.zxid());
        check(
                place >= stream.next,
                "%s takes effect at %s, after a later request",
                new RequestName(request),
                record.zxid());
        for (; stream.next < place; stream.next++) {
            RequestState skipped = stream.requests.get(stream.next);
            check(
                    skipped.reported == Reported.NOT_APPLIED || skipped.reported == Reported.UNKNOWN,
                    "%s takes effect at %s, skipping request %d with outcome %s",
                    new RequestName(request),
                    record.zxid(),
                    stream.next,
                    skipped.reported);
        }
        stream.next = place + 1;
        one.effect = record.zxid().value();
    }

    @Override
    public void completed(ModelPeer peer, long request, Zxid zxid) {
        report(request, Reported.APPLIED);
        check(
                stateOf(request).effect == zxid.value(),
                "%s is reported as applied at %s, but took effect at %s",
                new RequestName(request),
                zxid,
                new Zxid(stateOf(request).effect));
    }

    @Override
    public void notApplied(ModelPeer peer, long request) {
        report(request, Reported.NOT_APPLIED);
        check(
                stateOf(request).effect == 0,
                "%s is reported as not applied, but took effect at %s",
                new RequestName(request),
                new Zxid(stateOf(request).effect));
    }

    @Override
    public void unknown(ModelPeer peer, long request) {
        report(request, Reported.UNKNOWN);
    }

    @Override
    public void resultLost(ModelPeer peer, long request) {
        report(request, Reported.RESULT_LOST);
        check(
                stateOf(request).effect != 0,
                "%s is reported as applied by a snapshot, but never took effect",
                new RequestName(request));
    }

    private void report(long request, Reported reported) {
        RequestState one = stateOf(request);
        check(
                one.reported == Reported.NOTHING,
                "%s gets outcome %s after outcome %s",
                new RequestName(request),
                reported,
                one.reported);
        one.reported = reported;
    }
}
