package io.zab.recipes.internal.remote;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client's subscriptions. One that a server declines is <i>suspended</i> until a server answers it. Meanwhile the client asks
 * for it again, refuses new ones and is not ready.
 */
final class Followed {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final class Subscription {
        final Frame.Subscribe frame;
        final Set<Runnable> listeners = new LinkedHashSet<>();
        Answer answer = Answer.NONE;

        Subscription(Frame.Subscribe frame) {
            this.frame = frame;
        }
    }

    private final RemoteHost host;
    private final Map<Query, Subscription> byQuery = new LinkedHashMap<>();
    private final Map<Long, Subscription> byNumber = new TreeMap<>();

    /** The suspended subscriptions, with what waits for each. */
    private final Map<Subscription, List<Runnable>> suspended = new LinkedHashMap<>();

    /** Those of them that the client has not asked for again. */
    private final TreeMap<Long, Subscription> toRetry = new TreeMap<>();

    /** The watches that the token does not permit, with the cause. Other subscriptions fail their callers instead. */
    private final Map<Subscription, String> forbidden = new LinkedHashMap<>();

    private String cause = "";
    private boolean retrying;

    Followed(RemoteHost host) {
        this.host = host;
    }

    void follow(Query.Named query, Runnable listener) {
        Subscription known = byQuery.get(query);
        if (!suspended.isEmpty() && (known == null || suspended.containsKey(known))) {
            throw Refusal.limit(cause).toException();
        }
        byQuery.computeIfAbsent(query, _ -> subscribe(query)).listeners.add(listener);
    }

    private Subscription subscribe(Query.Named query) {
        Subscription added = new Subscription(new Frame.Subscribe(host.reads.nextNumber(), query));
        byte[] frame = Frames.encode(added.frame);
        if (frame.length > Frame.SUBSCRIPTION_BYTES_MAX) {
            throw Reads.tooLong(Limits.NAME_BYTES);
        }
        if (byNumber.size() >= Frame.SUBSCRIPTIONS_MAX) {
            throw Refusal.limit(
                            "this client follows " + Frame.SUBSCRIPTIONS_MAX
                                    + " settings, prefixes, elections and latches, which is the limit. Watch a common prefix instead")
                    .toException();
        }
        byNumber.put(added.frame.number(), added);
        host.uplink.send(frame);
        return added;
    }

    void unfollow(Query.Named query, Runnable listener) {
        Subscription known = byQuery.get(query);
        if (known != null && known.listeners.remove(listener) && known.listeners.isEmpty()) {
            byQuery.remove(query);
            byNumber.remove(known.frame.number());
            suspended.remove(known);
            forbidden.remove(known);
            toRetry.remove(known.frame.number());
            host.reads.discardPages(known.frame.number());
            host.uplink.send(new Frame.Unsubscribe(known.frame.number()));
        }
    }

    boolean has(long number) {
        return byNumber.containsKey(number);
    }

    Answer answerTo(Query.Named query) {
        Subscription known = byQuery.get(query);
        return known == null ? Answer.NONE : known.answer;
    }

    /** Runs the action now, or when the subscription is no longer suspended. */
    void whenActive(Query.Named query, Runnable action) {
        List<Runnable> waiting = suspended.get(byQuery.get(query));
        if (waiting == null) {
            action.run();
        } else {
            waiting.add(action);
        }
    }

    /** Returns null unless a subscription is suspended, or a watch is forbidden. */
    @Nullable
    String describeSuspended() {
        return suspended.isEmpty()
                ? forbidden.values().stream().findFirst().orElse(null)
                : suspended.size() + " settings or watches of this client get no changes, because " + cause;
    }

    // ---- Frames

    void notifyListeners(long number) {
        Subscription known = byNumber.get(number);
        if (known != null) {
            List.copyOf(known.listeners).forEach(Runnable::run);
        }
    }

    void onAnswer(long number, Answer answer) {
        Subscription known = byNumber.get(number);
        if (known == null) {
            return;
        }
        Refusal refusal = answer.refusal();
        Query.Named query = known.frame.query();
        if (refusal != null && !refusal.equals(known.answer.refusal())) {
            LOG.error("Cannot follow {}: {}", Checks.quote(query.name()), refusal.message());
        }
        if (refusal != null && (query instanceof Query.Prefix || query instanceof Query.LeaderOf)) {
            forbidden.put(known, "the watch of " + Checks.quote(query.name()) + " is refused: " + refusal.message());
        } else {
            forbidden.remove(known);
        }
        known.answer = answer;
        List<Runnable> waiting = suspended.remove(known);
        notifyListeners(number);
        if (waiting != null) {
            waiting.forEach(Runnable::run);
            // The rate doubles for as long as the server accepts them.
            retryFirst();
            retryFirst();
            if (suspended.isEmpty()) {
                LOG.info("All settings and watches of this client get their changes again");
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // The answer for an absent key may equal NONE.
    void onDeclined(long number, String why) {
        Subscription known = byNumber.get(number);
        if (known == null) {
            return;
        }
        cause = why;
        if (suspended.isEmpty()) {
            LOG.warn("Some settings or watches get no changes, and this client keeps asking for them, because {}", why);
        }
        toRetry.put(number, known);
        // A setting keeps its last value. Nothing may take a missing answer for an absent key or leader.
        if (known.answer == Answer.NONE || !(known.frame.query() instanceof Query.Versions)) {
            known.answer = Answer.refused(Refusal.limit(why));
        }
        if (suspended.putIfAbsent(known, new ArrayList<>(1)) == null) {
            notifyListeners(number); // An idle watch would keep advancing its revision past the changes.
        }
        retryLater();
    }

    private void retryLater() {
        if (!retrying && !toRetry.isEmpty() && !host.isClosed()) {
            retrying = true;
            host.process().scheduler().after(RETRY_NANOS, () -> {
                retrying = false;
                retryFirst();
                retryLater();
            });
        }
    }

    private void retryFirst() {
        if (!toRetry.isEmpty()) {
            host.uplink.send(Objects.requireNonNull(toRetry.pollFirstEntry()).getValue().frame);
        }
    }

    void resume() {
        toRetry.clear();
        byNumber.values().forEach(subscription -> host.uplink.send(subscription.frame));
    }
}
