package io.zab.recipes.internal.remote;

import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.Zxid;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.process.RecipeHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A client's barriers and queries. They change nothing, so each new connection gets them again. */
final class Reads {
    private final RemoteHost host;
    private final TreeMap<Long, Request> barriers = new TreeMap<>();
    private final TreeMap<Long, Request> unsent = new TreeMap<>();
    private final Map<Long, Request> sent = new TreeMap<>();
    private final Map<Long, List<View>> pages = new TreeMap<>();

    /** It shrinks when the server declines a query, and grows with each answer. */
    private int window = Frame.QUERIES_MAX;

    private String declineCause = "";
    private long lastNumber;
    private int unconfirmedBytes;

    Reads(RemoteHost host) {
        this.host = host;
    }

    /** Subscriptions share the numbers of queries. */
    long nextNumber() {
        return ++lastNumber;
    }

    void barrier(Duration deadline, RecipeHost.Completion completion) {
        add(barriers, ++lastNumber, new Request(new byte[0], completion), deadline);
        host.uplink.sendBarrier(lastNumber);
    }

    void ask(Query query, boolean linearizable, Duration deadline, RecipeHost.Completion completion) {
        byte[] frame = Frames.encode(new Frame.Ask(++lastNumber, linearizable, query));
        if (frame.length > Frame.QUERY_BYTES_MAX) {
            host.failLater(completion, tooLong(Frame.QUERY_BYTES_MAX));
        } else {
            add(unsent, lastNumber, new Request(frame, completion), deadline);
            pump();
        }
    }

    static RuntimeException tooLong(int limit) {
        return Refusal.limit("the names in the request have more than " + limit + " bytes. Use fewer or shorter ones")
                .toException();
    }

    private void add(Map<Long, Request> waiting, long number, Request request, Duration deadline) {
        if (host.isClosed()) {
            host.failLater(request::complete, host.process().closedException());
            return;
        }
        waiting.put(number, request);
        request.expireAfter(host.process().scheduler(), deadline, () -> {
            waiting.remove(number);
            return host.deadlinePassed(deadline, window < Frame.QUERIES_MAX ? declineCause : null);
        });
    }

    private void pump() {
        while (host.uplink.isAttached() && !unsent.isEmpty() && sent.size() < window) {
            Map.Entry<Long, Request> next = Objects.requireNonNull(unsent.pollFirstEntry());
            sent.put(next.getKey(), next.getValue());
            host.uplink.send(next.getValue().bytes);
        }
    }

    // ---- Frames

    void onPassed(Frame.Passed passed) {
        while (!barriers.isEmpty() && barriers.firstKey() <= passed.number()) {
            Objects.requireNonNull(barriers.pollFirstEntry()).getValue().complete(new Zxid(passed.zxid()), null);
        }
    }

    void onAnswered(Frame.Answered frame, int bytes) {
        unconfirmedBytes += bytes;
        if (unconfirmedBytes >= Frame.ANSWER_WINDOW_BYTES / 4) {
            host.uplink.send(new Frame.Received(unconfirmedBytes));
            unconfirmedBytes = 0;
        }
        if (!sent.containsKey(frame.number()) && !host.followed.has(frame.number())) {
            return;
        }
        List<View> parts = pages.computeIfAbsent(frame.number(), _ -> new ArrayList<>());
        parts.addAll(frame.parts());
        if (!frame.last()) {
            return;
        }
        discardPages(frame.number());
        Request query = sent.remove(frame.number());
        if (query != null) {
            window = Math.min(Frame.QUERIES_MAX, window + 1);
            query.complete(new Answer(parts), null);
            pump();
        } else {
            host.followed.onAnswer(frame.number(), new Answer(parts));
        }
    }

    void discardPages(long number) {
        pages.remove(number);
    }

    void onDeclined(Frame.Declined frame) {
        declineCause = frame.cause().isEmpty() ? declineCause : frame.cause();
        discardPages(frame.number());
        Request query = sent.remove(frame.number());
        if (query == null) {
            host.followed.onDeclined(frame.number(), declineCause);
            return;
        }
        if (!query.isDone()) {
            unsent.put(frame.number(), query);
        }
        window = Math.max(1, sent.size());
        pump();
    }

    /** The subscriptions go first, so that no change between an answer and its subscription is missed. */
    void resume() {
        pages.clear();
        unconfirmedBytes = 0;
        window = Frame.QUERIES_MAX;
        host.followed.resume();
        host.uplink.sendBarrier(lastNumber);
        sent.values().removeIf(Request::isDone);
        unsent.putAll(sent);
        sent.clear();
        pump();
    }

    /** Fails the barriers and unsent queries that have a deadline. */
    void refuse(NotAppliedException refusal) {
        for (Map<Long, Request> requests : List.of(barriers, unsent)) {
            List<Request> calls =
                    requests.values().stream().filter(Request::hasDeadline).toList();
            requests.values().removeIf(Request::hasDeadline);
            calls.forEach(request -> request.complete(null, refusal));
        }
    }

    void close(NodeClosedException closed) {
        for (Map<Long, Request> requests : List.of(barriers, unsent, sent)) {
            requests.values().forEach(request -> request.complete(null, closed));
            requests.clear();
        }
    }
}
