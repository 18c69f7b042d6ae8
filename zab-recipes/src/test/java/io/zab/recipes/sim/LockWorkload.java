package io.zab.recipes.sim;

import io.zab.Codec;
import io.zab.Zxid;
import io.zab.recipes.Hold;
import io.zab.recipes.election.Election;
import io.zab.recipes.election.LeaderInfo;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.command.Acquire;
import io.zab.recipes.internal.format.command.LockCommand;
import io.zab.recipes.internal.process.SessionHold;
import io.zab.recipes.internal.state.lock.LockState;
import io.zab.recipes.lock.FencedLock;
import io.zab.recipes.lock.FencedSemaphore;
import io.zab.recipes.lock.Revocable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Acquires, cancels, releases and revokes a lock, a read-write lock, two semaphores and a watched election. */
final class LockWorkload implements RecipeWorkload {
    private static final Codec<Acquire> COMMANDS = Codec.records(Acquire.class);
    private static final Codec<LockCommand> EXTENSION = Codec.records(LockCommand.class);
    private static final int EXTENSION_PART = 18;
    private static final int PERMITS = 3;

    static final String MARKER = ".locks/lock";

    private record Resource(String name, int capacity) {}

    private static final Resource LOCK = new Resource("lock", 1);
    private static final Resource READ_WRITE = new Resource("read-write", Integer.MAX_VALUE);
    private static final Resource SEMAPHORE = new Resource("semaphore", PERMITS);
    /** Uncontended and held for long, so that most lapses lose a hold. */
    private static final Resource POOL = new Resource("pool", 100);

    private static final Resource ELECTION = new Resource("election", 1);
    private static final List<Resource> RESOURCES = List.of(LOCK, READ_WRITE, SEMAPHORE, POOL, ELECTION);

    private record Held(SimNode node, Resource resource, int weight, Hold hold) {
        boolean isValid() {
            return node.isAlive() && hold.isValid();
        }
    }

    private final RecipeRun run;
    private final List<Held> held = new ArrayList<>();
    private final Map<Resource, Long> highestToken = new HashMap<>();
    /** The requests of the reference state, in log order. */
    private final Map<ClaimId, LockState.Request> requests = new LinkedHashMap<>();

    private final Set<Long> tokensToRevoke = new HashSet<>();
    /** The tokens for which a forced release began before the hold had ended. */
    private final Set<Long> revokedWhileCurrent = new HashSet<>();
    /** The tokens whose HTTP client is no longer protected: after {@code forceReleaseNow}, or by the rules before version 10. */
    private final Set<Long> clearedTokens = new HashSet<>();
    /** What the listener of each node received last. */
    private final Map<SimNode, Optional<LeaderInfo>> leaders = new LinkedHashMap<>();

    /** By token: until when an HTTP client may rely on a hold of {@link #LOCK}. */
    private final Map<Long, Long> reliedOnUntil = new HashMap<>();

    LockWorkload(RecipeRun run) {
        this.run = run;
    }

    @Override
    public void act(SimNode node) {
        Resource resource = run.pick(RESOURCES);
        Duration wait = run.oneIn(2) ? null : run.anyWait();
        if (run.oneIn(5)) {
            revoke(node);
        } else if (resource.equals(ELECTION)) {
            campaign(node);
        } else if (resource.equals(SEMAPHORE) || resource.equals(POOL)) {
            FencedSemaphore semaphore = node.zab().semaphore(resource.name(), resource.capacity());
            if (run.oneIn(4)) {
                semaphore = semaphore.withMaxHoldTime(anyHoldTime());
            }
            int weight = run.random.nextInt(1, PERMITS + 1);
            request(
                    node,
                    resource,
                    weight,
                    wait == null ? semaphore.acquire(weight) : semaphore.tryAcquire(weight, wait));
        } else {
            boolean shared = resource.equals(READ_WRITE) && !run.oneIn(3);
            FencedLock lock = resource.equals(LOCK)
                    ? node.zab().lock(resource.name())
                    : shared
                            ? node.zab().readWriteLock(resource.name()).read()
                            : node.zab().readWriteLock(resource.name()).write();
            if (run.oneIn(4)) {
                lock = lock.withMaxHoldTime(anyHoldTime());
            }
            request(
                    node,
                    resource,
                    shared ? 1 : resource.capacity(),
                    wait == null ? lock.acquire() : lock.tryAcquire(wait));
        }
    }

    private Duration anyHoldTime() {
        return Duration.ofMillis(1).plusNanos(run.upToLeases(2));
    }

    /** Picks a recent hold of any node. If that has ended, the call must spare the next holder. */
    private void revoke(SimNode node) {
        if (held.isEmpty()) {
            return;
        }
        revoke(node, run.pick(held));
    }

    private void revoke(SimNode node, Held target) {
        Resource resource = target.resource();
        Revocable handle = resource.equals(LOCK)
                ? node.zab().lock(resource.name())
                : resource.equals(READ_WRITE)
                        ? node.zab().readWriteLock(resource.name())
                        : resource.equals(ELECTION)
                                ? node.zab().election(resource.name())
                                : node.zab().semaphore(resource.name(), 1);
        long token = target.hold().token();
        boolean now = run.oneIn(4);
        tokensToRevoke.add(token);
        if (isCurrent(token)) {
            revokedWhileCurrent.add(token);
        }
        if (now || !run.reference().state().has(Feature.LINGERING_AFTER_FORCE)) {
            clearedTokens.add(token);
        }
        run.expect(
                node,
                now ? handle.forceReleaseNow(token) : handle.forceRelease(token),
                _ -> run.check(
                        !target.isValid() || !run.clocksAreSound(),
                        "RevokedIsInvalid",
                        "%s is valid after its forced release",
                        target));
    }

    private boolean isCurrent(long token) {
        return requests.values().stream().anyMatch(request -> request.token() == token);
    }

    private void campaign(SimNode node) {
        Election election = node.zab().election(ELECTION.name());
        if (leaders.putIfAbsent(node, Optional.empty()) == null) {
            election.watch(leader -> run.guarded(() -> onLeader(node, leader)));
        }
        request(node, ELECTION, 1, election.withPayload("at " + node.id()).campaign());
    }

    private void onLeader(SimNode node, Optional<LeaderInfo> leader) {
        long before = leaders.put(node, leader).map(LeaderInfo::token).orElse(0L);
        leader.ifPresent(next -> run.check(
                next.token() > before
                        && next.payload()
                                .equals("at " + run.clients.homeOf(next.peer().value())),
                "LeadersInOrder",
                "%s saw %s after token %d",
                node,
                next,
                before));
    }

    /** @param future completes with a hold or an optional hold */
    private void request(SimNode node, Resource resource, int weight, CompletableFuture<?> future) {
        run.expect(node, future, result -> {
            if ((result instanceof Optional<?> optional ? optional.orElse(null) : result) instanceof Hold hold) {
                onGrant(new Held(node, resource, weight, hold));
            }
        });
        if (run.oneIn(5)) {
            node.after(run.upToLeases(1), () -> future.cancel(false));
        }
    }

    /** A hold never becomes valid again, so checking the capacity at each grant covers every instant. */
    private void onGrant(Held granted) {
        Resource resource = granted.resource();
        Hold hold = granted.hold();
        SimNode node = granted.node();
        run.count(Activity.GRANTS);
        run.note(
                node.id(),
                "holds",
                granted.weight() + " of " + resource.name() + " with token " + new Zxid(hold.token()));
        run.check(hold.isValid(), "ValidAtDelivery", "%s was delivered invalid", granted);
        held.removeIf(each -> !each.isValid());
        held.add(granted);
        if (run.clocksAreSound()) {
            List<Held> holders = held.stream()
                    .filter(each -> each.resource().equals(resource))
                    .toList();
            run.check(
                    holders.stream().mapToLong(Held::weight).sum() <= resource.capacity(),
                    "Capacity",
                    "these are valid at once: %s",
                    holders);
            long highest = highestToken.getOrDefault(resource, 0L);
            run.check(
                    granted.weight() < resource.capacity() || hold.token() > highest,
                    "TokensRise",
                    "%s follows token %d",
                    granted,
                    highest);
        }
        highestToken.merge(resource, hold.token(), Math::max);
        if (resource.equals(LOCK)) {
            reliedOnUntil.forEach((token, until) -> run.check(
                    run.now() >= until || clearedTokens.contains(token) || !run.clocksAreSound(),
                    "ClientHasStopped",
                    "%s was granted while the client of token %d may rely on the lock",
                    granted,
                    token));
            if (run.oneIn(4)) {
                lendToClient(granted);
            }
        }

        boolean closesOnLoss = run.oneIn(2);
        run.observe(
                hold.lost(),
                _ -> {
                    run.count(Activity.LOST_HOLDS);
                    run.check(!hold.isValid(), "LostIsInvalid", "%s is valid after its loss", granted);
                    if (closesOnLoss) {
                        hold.close();
                    }
                },
                _ -> {});
        node.after(
                run.isLoaded() && (resource.equals(POOL) || run.oneIn(8))
                        ? run.random.nextLong(3 * run.leaseNanos())
                        : run.upToLeases(0.1),
                () -> {
                    run.expect(node, hold.release(), _ -> {});
                    run.check(!hold.isValid(), "ReleasedIsInvalid", "%s is valid after its release", granted);
                });
    }

    /** Writes a marker as a server does, and never deletes it, as if that server failed. */
    private void lendToClient(Held granted) {
        long ttlMillis = run.random.nextLong(100, 2000);
        boolean guaranteed = run.reference().state().has(Feature.LINGERING_HOLDS);
        byte[] ttl = Long.toString(ttlMillis).getBytes(StandardCharsets.UTF_8);
        run.expect(
                granted.node(),
                granted.node()
                        .zab()
                        .config()
                        .txn()
                        .ifHeld(granted.hold())
                        .put(MARKER, ttl)
                        .commit(),
                result -> {
                    if (guaranteed && result.succeeded() && granted.isValid()) {
                        reliedOnUntil.put(
                                granted.hold().token(),
                                run.now() + Duration.ofMillis(ttlMillis).toNanos());
                        if (run.oneIn(2)) {
                            revoke(granted.node(), granted);
                        }
                        // By then the hold has often ended, and lingers.
                        granted.node()
                                .after(
                                        run.random.nextLong(
                                                Duration.ofMillis(ttlMillis).toNanos()),
                                        () -> revoke(granted.node(), granted));
                    }
                });
    }

    @Override
    public void afterRecord(LogEntry entry) {
        var state = run.reference().state();
        long now = state.version() >= 3 ? state.leaderTimeMillis() : 0;
        for (var row : run.reference().node.parts().locks().requests()) {
            run.check(
                    row.value().token() != entry.zxid() || row.value().grantedAt() == now,
                    "GrantTime",
                    "%s was granted at %d",
                    row.value(),
                    now);
        }
        LockState locks = run.reference().node.parts().locks();
        // Under version 9, a hold can end between the read of a forced release and its record.
        if (!state.has(Feature.REPEATABLE_RELEASE)
                && entry.command(EXTENSION_PART, EXTENSION) instanceof LockCommand.Revoke revoke
                && revokedWhileCurrent.contains(revoke.token())
                && !isCurrent(revoke.token())) {
            clearedTokens.add(revoke.token());
        }
        Acquire acquire = entry.command(LogEntry.LOCKS, COMMANDS);
        if (acquire != null) {
            requests.put(acquire.claim(), null);
        }
        if (entry.command(EXTENSION_PART, EXTENSION) instanceof LockCommand.Campaign campaign) {
            requests.put(campaign.claim(), null);
        }
        requests.replaceAll((claim, _) -> locks.request(claim));
        requests.values().removeIf(Objects::isNull);
        requests.forEach((claim, request) -> run.check(
                !locks.isRevoked(claim) || tokensToRevoke.contains(request.token()),
                "OnlyNamedTokenIsRevoked",
                "%s is revoked",
                request));
        RESOURCES.forEach(resource -> checkQueue(resource, entry.zxid()));
        if (run.clocksAreSound()) {
            for (Held each : held) {
                run.check(
                        !each.isValid() || requests.containsKey(((SessionHold) each.hold()).claim()),
                        "InvalidBeforeFreed",
                        "%s is valid, but the cluster has freed it",
                        each);
            }
        }
    }

    /** No grant overtakes an eligible waiter, and the first such waiter is granted as soon as it fits. */
    private void checkQueue(Resource resource, long zxid) {
        boolean lingers =
                run.reference().node.parts().locks().lingering().rows().get(resource.name()) != null;
        if (lingers) {
            run.count(Activity.LINGERING_HOLDS);
        }
        long used = lingers ? 1 : 0;
        LockState.Request firstWaiter = null;
        for (Map.Entry<ClaimId, LockState.Request> each : requests.entrySet()) {
            LockState.Request request = each.getValue();
            if (!request.name().equals(resource.name())) {
                continue;
            }
            boolean eligible = run.reference().state().sessions().isEligible(each.getKey());
            if (request.token() != 0) {
                used += request.weight();
                run.check(
                        request.token() != zxid || (eligible && firstWaiter == null),
                        "Fifo",
                        "%s was granted to a suspected session or before %s",
                        request,
                        firstWaiter);
            } else if (eligible && firstWaiter == null) {
                firstWaiter = request;
            }
        }
        run.check(used <= resource.capacity(), "Capacity", "%d permits of %s are granted", used, resource);
        run.check(
                firstWaiter == null || used + firstWaiter.weight() > resource.capacity(),
                "Fifo",
                "%s waits although it fits",
                firstWaiter);
    }

    /** Every handle is released in the end, so a request that remains has no live handle. */
    @Override
    public String settle() {
        Optional<LeaderInfo> leader = run.reference().node.parts().locks().leaderOf(ELECTION.name());
        for (SimNode node : run.openNodes()) {
            if (!leaders.getOrDefault(node, leader).equals(leader)) {
                return "the listener on " + node + " has " + leaders.get(node) + " instead of " + leader;
            }
        }
        return requests.values().stream()
                .filter(request -> RESOURCES.contains(new Resource(request.name(), request.capacity())))
                .map(request -> request + " remains")
                .findFirst()
                .orElse(null);
    }
}
