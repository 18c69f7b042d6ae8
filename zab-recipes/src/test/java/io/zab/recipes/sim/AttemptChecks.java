package io.zab.recipes.sim;

import io.zab.collect.PersistentMap;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Checks which attempts make a dead letter, that repeated crashes are retried singly, and that messages reach a handler. */
final class AttemptChecks {
    private record Lease(long id, long token) {}

    private final RecipeRun run;
    private final Set<ClaimId> consumerTakes = new HashSet<>();
    private final Set<ClaimId> limitedTakes = new HashSet<>();
    private final Set<Lease> begun = new HashSet<>();
    private final Set<Lease> seen = new HashSet<>();
    private final Set<Lease> uncounted = new HashSet<>();
    private final Map<Long, Integer> crashes = new HashMap<>();
    private final Set<Long> isolated = new HashSet<>();
    private final Map<Long, Long> extendedTokens = new HashMap<>();
    /** The messages that were handed to the application, were cancelled, or died unseen in a documented way. */
    private final Set<Long> accountedFor = new HashSet<>();

    AttemptChecks(RecipeRun run) {
        this.run = run;
    }

    void onConsumerTake(ClaimId take) {
        consumerTakes.add(take);
    }

    void onLimitedTake(ClaimId take, boolean byConsumer) {
        limitedTakes.add(take);
        if (byConsumer) {
            onConsumerTake(take);
        }
    }

    void onBegun(long id, long token) {
        begun.add(new Lease(id, token));
    }

    void onHandedOver(long id, long token) {
        accountFor(id);
        seen.add(new Lease(id, token));
        checkCounted(new Lease(id, token));
    }

    private void checkCounted(Lease lease) {
        run.check(
                !seen.contains(lease) || !uncounted.contains(lease),
                "AttemptLimit",
                "%s was seen, but not counted",
                lease);
    }

    void onExtended(long id, long token) {
        extendedTokens.put(id, token);
    }

    void onRedriven(long id) {
        crashes.remove(id);
        isolated.remove(id);
    }

    void accountFor(long id) {
        accountedFor.add(id);
    }

    /** Unless the take was withdrawn, the maxAttempts that it named decides. */
    void onLeaseEnded(long id, Message old, Message next, int limit, boolean nacked, boolean expired) {
        boolean counts = next.attempts() - (next.status() == Message.Status.LEASED ? 1 : 0) == old.attempts();
        boolean byConsumer = consumerTakes.contains(old.taker());
        boolean forgotten =
                expired && !byConsumer && run.reference().state().sessions().isEligible(old.taker());
        boolean limited = limitedTakes.contains(old.taker());
        Lease lease = new Lease(id, old.token());
        if (limited && counts) {
            run.check(nacked || begun.contains(lease), "AttemptLimit", "%s was counted, but never began", lease);
        } else if (limited) {
            uncounted.add(lease);
            checkCounted(lease);
        }
        boolean dies = false;
        if (counts && (nacked || forgotten || run.reference().state().version() < 3)) {
            isolated.remove(id);
            dies = old.attempts() - (limited ? 0 : crashes.getOrDefault(id, 0)) >= limit;
        } else if (counts) {
            int count = crashes.merge(id, 1, Integer::sum);
            boolean arrived = !byConsumer || extendedTokens.getOrDefault(id, 0L) == old.token();
            dies = limited ? old.attempts() >= limit : isolated.contains(id) && arrived && count >= limit;
            if (count >= 2 || (limited && old.attempts() + 1 == limit)) {
                isolated.add(id);
            }
        }
        run.check(
                (next.status() == Message.Status.DEAD) == dies,
                "AttemptLimit",
                "%s became %s with maxAttempts %d and %d crashes",
                old,
                next,
                limit,
                crashes.getOrDefault(id, 0));
        // The cluster cannot know whether the application saw a delivery that reached its node and got no answer.
        if (dies && (!nacked || (old.attempts() > limit && crashes.containsKey(id)))) {
            accountFor(id);
        }
    }

    void checkIsolation(PersistentMap<Long, Message> messages) {
        for (PersistentMap.Node<Long, Message> single : messages) {
            if (!isolated.contains(single.key()) || single.value().status() != Message.Status.LEASED) {
                continue;
            }
            for (PersistentMap.Node<Long, Message> other : messages) {
                boolean beside = !other.key().equals(single.key())
                        && other.value().taker().session()
                                == single.value().taker().session();
                boolean admitted = !isolated.contains(other.key())
                        && other.value().token() <= single.value().token();
                run.check(
                        !beside || admitted,
                        "RetriedSingly",
                        "message %d was delivered beside message %d",
                        other.key(),
                        single.key());
            }
        }
    }

    void checkHandedOver(long id) {
        run.check(accountedFor.contains(id), "HandedToHandler", "message %d never reached a handler", id);
    }
}
