package io.zab.recipes.internal.state.lock;

import io.zab.collect.PersistentMap;
import io.zab.recipes.election.LeaderInfo;
import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Linger;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.Acquire;
import io.zab.recipes.internal.state.Inventory;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import io.zab.recipes.internal.state.WaitList;
import io.zab.recipes.internal.state.config.ConfigState;
import io.zab.recipes.lock.Holder;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of locks, read-write locks, semaphores and elections. Each is a capacity and a queue of weighted
 * requests, and exists only while it has a request.
 */
public final class LockState extends RecipeState<Acquire> implements RecipeState.NameOwner, RecipeState.Finisher {

    /**
     * @param order the zxid of the request
     * @param token the zxid of the record that granted it; 0 while it waits
     * @param grantedAt the leader's Unix milliseconds at the grant; 0 while it waits, and before mount version 3
     */
    public record Request(Kind kind, String name, int capacity, int weight, long order, long token, long grantedAt) {}

    private static final class Resource {
        final Kind kind;
        final int capacity;
        final WaitList waiters = new WaitList();
        final TreeSet<ClaimId> holders = new TreeSet<>();
        long used;

        Resource(Kind kind, int capacity) {
            this.kind = kind;
            this.capacity = capacity;
        }
    }

    private final Table<ClaimId, Request> requests = new Table<>(
            ClaimId.CODEC,
            new RequestCodec(),
            (_, request) -> 2 * Charges.ofRow(request.name()),
            (_, row) -> row.name());
    private final LingeringHolds lingering;
    private final Map<String, Resource> resources = new HashMap<>();
    /** Replaced after use, because clearing a hash set takes as long as its largest size ever. */
    private Set<String> changed = new LinkedHashSet<>();

    private Set<String> newHolders = new LinkedHashSet<>();
    private Set<String> lastNewHolders = Set.of();
    private final LockExtension extension;

    public LockState(ReplicatedState state, ConfigState config) {
        super(state, Acquire.class);
        state.reserveFor(requests);
        extension = state.add(new LockExtension(state, this));
        lingering = state.add(new LingeringHolds(state, config));
        // The configuration store finishes a record after this part, so the grant cannot wait for finishRecord.
        config.onMarkerChanged(name -> {
            if (lingering.onMarkerChanged(name)) {
                grant(name);
            }
        });
    }

    public LingeringHolds lingering() {
        return lingering;
    }

    /** @param token that of a hold which {@link #holders} lists or has listed */
    public Linger lingerOf(String name, long token) {
        return kindOf(name) == Kind.LOCK ? lingering.lingerOf(name, token) : Linger.NONE;
    }

    /** Returns whether a request has held the lock since before this zxid. */
    public boolean isHeldSince(String name, long zxid) {
        return holdingClaims(name).anyMatch(claim -> requests.require(claim).token() < zxid);
    }

    public @Nullable Request request(ClaimId claim) {
        return requests.get(claim);
    }

    /** Returns all requests. Later changes do not affect the result. */
    public PersistentMap<ClaimId, Request> requests() {
        return requests.rows();
    }

    /** Returns whether the request exists and a forced release has named it. */
    public boolean isRevoked(ClaimId claim) {
        Request request = requests.get(claim);
        return request != null && extension.isRevoked(request);
    }

    /** Returns the names whose holders the last record changed. A waiter concerns no other process. */
    public Set<String> changedNames() {
        return lastNewHolders;
    }

    /** Returns the token of an election's leader; 0 if it has none. */
    long leaderToken(String name) {
        Resource resource = resources.get(name);
        return resource == null || resource.kind != Kind.ELECTION || resource.holders.isEmpty()
                ? 0
                : requests.require(resource.holders.first()).token();
    }

    public Optional<LeaderInfo> leaderOf(String name) {
        if (leaderToken(name) == 0) {
            return Optional.empty();
        }
        ClaimId leader = Objects.requireNonNull(resources.get(name)).holders.first();
        Request request = requests.require(leader);
        return Optional.of(
                new LeaderInfo(state.sessions().peerOf(leader), request.token(), extension.payloadOf(request)));
    }

    public List<Holder> holders(String name) {
        LingeringHolds.Row last = lingering.of(name);
        if (last != null) {
            return List.of(new Holder(Peers.label(last.peer()), last.token(), 1, true, false));
        }
        return holdingClaims(name)
                .map(claim -> {
                    Request request = requests.require(claim);
                    return new Holder(
                            state.sessions().peerOf(claim),
                            request.token(),
                            request.kind() == Kind.SEMAPHORE ? request.weight() : 1,
                            request.weight() == request.capacity(),
                            extension.isRevoked(request));
                })
                .sorted(Comparator.comparingLong(Holder::token))
                .toList();
    }

    List<ClaimId> holdersWith(String name, long token) {
        return holdingClaims(name)
                .filter(claim -> requests.require(claim).token() == token)
                .toList();
    }

    /** Returns how long a forced release of the holds with this token can take; 0 if there are none. */
    public long expiryNanos(String name, long token) {
        return holdersWith(name, token).stream()
                .mapToLong(extension::expiryNanos)
                .max()
                .orElse(0);
    }

    @Override
    public View.Grant viewOf(ClaimId claim) {
        Request request = requests.require(claim);
        return new View.Grant(claim, request.token(), extension.isRevoked(request));
    }

    private Stream<ClaimId> holdingClaims(String name) {
        Resource resource = resources.get(name);
        return resource == null ? Stream.empty() : resource.holders.stream();
    }

    public LockExtension extension() {
        return extension;
    }

    @Override
    protected Result apply(Acquire acquire) {
        Refusal refusal = check(acquire);
        if (refusal != null) {
            return refusal;
        }
        if (!acquire.queues() && !isAvailable(acquire)) {
            return Result.FALSE;
        }
        if (!acquire.queues() && !state.sessions().isEligible(acquire.claim())) {
            return Refusal.SESSION_SUSPECTED;
        }
        Request request =
                new Request(acquire.kind(), acquire.name(), acquire.capacity(), acquire.weight(), state.zxid(), 0, 0);
        requests.put(acquire.claim(), request);
        index(acquire.claim(), request);
        changed.add(acquire.name());
        return Result.TRUE;
    }

    private @Nullable Refusal check(Acquire acquire) {
        int capacityMax = switch (acquire.kind()) {
            case LOCK, ELECTION -> 1;
            case SEMAPHORE, READ_WRITE_LOCK -> Integer.MAX_VALUE;
            default -> 0;
        };
        Refusal refusal = Checks.first(
                Checks.range("the capacity", acquire.capacity(), 1, capacityMax),
                Checks.range("the number of permits", acquire.weight(), 1, acquire.capacity()),
                state.checkClaim(acquire.claim(), acquire.kind(), acquire.name()));
        Resource resource = resources.get(acquire.name());
        if (refusal == null && resource != null && resource.capacity != acquire.capacity()) {
            return Refusal.conflict(acquire.kind().named(acquire.name()) + " is in use with " + resource.capacity
                    + " permits, not " + acquire.capacity() + ". Use the same number on every node");
        }
        return refusal;
    }

    private boolean isAvailable(Acquire acquire) {
        Resource resource = resources.get(acquire.name());
        return lingering.of(acquire.name()) == null
                && (resource == null
                        || (resource.used + acquire.weight() <= resource.capacity && resource.waiters.next() == null));
    }

    @Override
    public void finishRecord() {
        lastNewHolders = Set.of();
        if (!changed.isEmpty()) {
            changed.forEach(this::grant);
            lastNewHolders = newHolders;
            newHolders = new LinkedHashSet<>();
            changed = new LinkedHashSet<>();
        }
    }

    private void grant(String name) {
        Resource resource = resources.get(name);
        if (resource == null || lingering.of(name) != null) {
            return;
        }
        for (ClaimId claim = resource.waiters.next(); claim != null; claim = resource.waiters.next()) {
            Request request = requests.require(claim);
            if (resource.used + request.weight() > resource.capacity) {
                return;
            }
            resource.waiters.remove(request.order());
            resource.holders.add(claim);
            resource.used += request.weight();
            newHolders.add(name);
            requests.put(
                    claim,
                    new Request(
                            request.kind(),
                            name,
                            request.capacity(),
                            request.weight(),
                            request.order(),
                            state.zxid(),
                            state.has(Feature.GRANT_TIMES) ? state.leaderTimeMillis() : 0));
            state.markChanged(claim);
        }
    }

    private void index(ClaimId claim, Request request) {
        Resource resource =
                resources.computeIfAbsent(request.name(), _ -> new Resource(request.kind(), request.capacity()));
        if (request.token() == 0) {
            resource.waiters.add(request.order(), claim, state.sessions().isEligible(claim));
        } else {
            resource.holders.add(claim);
            resource.used += request.weight();
        }
        state.registerClaim(claim, this);
    }

    @Override
    protected void endClaim(ClaimId claim, boolean sessionEnded) {
        Request request = Objects.requireNonNull(requests.remove(claim));
        Resource resource = Objects.requireNonNull(resources.get(request.name()));
        if (resource.holders.remove(claim)) {
            resource.used -= request.weight();
            newHolders.add(request.name());
            lingering.onHoldEnded(request, extension.isRevoked(request));
        } else {
            resource.waiters.remove(request.order());
        }
        if (resource.waiters.isEmpty() && resource.holders.isEmpty()) {
            resources.remove(request.name());
        }
        changed.add(request.name());
        extension.onRequestEnded(request);
        state.unregisterClaim(claim);
    }

    @Override
    protected boolean isWaiting(ClaimId claim) {
        return requests.require(claim).token() == 0;
    }

    @Override
    protected boolean isHeld(ClaimId claim, long item, long token) {
        return token != 0 && requests.require(claim).token() == token && !isRevoked(claim);
    }

    @Override
    protected void onSuspicionChanged(ClaimId claim) {
        Request request = requests.require(claim);
        if (request.token() == 0) {
            Objects.requireNonNull(resources.get(request.name()))
                    .waiters
                    .setEligible(request.order(), claim, state.sessions().isEligible(claim));
        }
        changed.add(request.name());
    }

    @Override
    public @Nullable Kind kindOf(String name) {
        Resource resource = resources.get(name);
        if (resource == null) {
            return lingering.of(name) == null ? null : Kind.LOCK;
        }
        return resource.kind;
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(requests, lingering.table);
    }

    @Override
    protected List<Table<?, ?>> chargedTables() {
        return List.of(requests);
    }

    @Override
    protected void reindex() {
        resources.clear();
        requests.rows().forEach(row -> index(row.key(), row.value()));
    }

    @Override
    protected Inventory inventory() {
        return Inventory.ofClaims(Category.LOCKS, requests, Request::name);
    }
}
