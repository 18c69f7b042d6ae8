package io.zab.recipes.internal.remote;

import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.Zxid;
import io.zab.recipes.Coordination;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.process.RecipeHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client's barriers, queries and subscriptions. They change nothing, so each new connection gets them again. */
final class Reads {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    private static final class Subscription {
        final Frame.Subscribe frame;
        final Set<Runnable> listeners = new LinkedHashSet<>();
        Answer answer = Answer.NONE;

        Subscription(Frame.Subscribe frame) {
            this.frame = frame;
        }
    }

    private final RemoteHost host;
    private final TreeMap<Long, Request> barriers = new TreeMap<>();
    private final TreeMap<Long, Request> unsent = new TreeMap<>();
    private final Map<Long, Request> sent = new TreeMap<>();
    private final Map<Query, Subscription> byQuery = new LinkedHashMap<>();
    private final Map<Long, Subscription> byNumber = new TreeMap<>();
    private List<View> parts = new ArrayList<>();
    private long lastNumber;
    private int unconfirmedBytes;

    Reads(RemoteHost host) {
        this.host = host;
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

    private static RuntimeException tooLong(int limit) {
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
            return host.deadlinePassed(deadline);
        });
    }

    private void pump() {
        while (host.uplink.isAttached() && !unsent.isEmpty() && sent.size() < Frame.QUERIES_MAX) {
            Map.Entry<Long, Request> next = Objects.requireNonNull(unsent.pollFirstEntry());
            sent.put(next.getKey(), next.getValue());
            host.uplink.send(next.getValue().bytes);
        }
    }

    // ---- Subscriptions

    void follow(Query.Named query, Runnable listener) {
        byQuery.computeIfAbsent(query, any -> subscribe(query)).listeners.add(listener);
    }

    private Subscription subscribe(Query.Named query) {
        Subscription added = new Subscription(new Frame.Subscribe(++lastNumber, query));
        byte[] frame = Frames.encode(added.frame);
        if (frame.length > Frame.SUBSCRIPTION_BYTES_MAX) {
            throw tooLong(Limits.NAME_BYTES);
        }
        if (byNumber.size() >= Frame.SUBSCRIPTIONS_MAX) {
            throw Refusal.limit(
                            "this client follows " + Frame.SUBSCRIPTIONS_MAX
                                    + " settings, prefixes, elections and latches, which is the limit. Watch a common prefix instead")
                    .toException();
        }
        byNumber.put(lastNumber, added);
        host.uplink.send(frame);
        return added;
    }

    void unfollow(Query.Named query, Runnable listener) {
        Subscription known = byQuery.get(query);
        if (known != null && known.listeners.remove(listener) && known.listeners.isEmpty()) {
            byQuery.remove(query);
            byNumber.remove(known.frame.number());
            host.uplink.send(new Frame.Unsubscribe(known.frame.number()));
        }
    }

    Answer followed(Query.Named query) {
        Subscription known = byQuery.get(query);
        return known == null ? Answer.NONE : known.answer;
    }

    void notifyListeners(long subscription) {
        Subscription known = byNumber.get(subscription);
        if (known != null) {
            List.copyOf(known.listeners).forEach(Runnable::run);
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
        parts.addAll(frame.parts());
        if (!frame.last()) {
            return;
        }
        Answer answer = new Answer(parts);
        parts = new ArrayList<>();
        Request query = sent.remove(frame.number());
        Subscription subscription = byNumber.get(frame.number());
        if (query != null) {
            query.complete(answer, null);
            pump();
        } else if (subscription != null) {
            Refusal refusal = answer.refusal();
            if (refusal != null && subscription.answer.refusal() == null) {
                LOG.error(
                        "Cannot follow {}: {}",
                        Checks.quote(subscription.frame.query().name()),
                        refusal.message());
            }
            subscription.answer = answer;
            notifyListeners(frame.number());
        }
    }

    /** The subscriptions go first, so that no change between an answer and its subscription is missed. */
    void resume() {
        parts = new ArrayList<>();
        unconfirmedBytes = 0;
        byNumber.values().forEach(subscription -> host.uplink.send(subscription.frame));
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
