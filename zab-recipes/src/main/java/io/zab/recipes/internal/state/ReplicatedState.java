package io.zab.recipes.internal.state;

import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.Records;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The recipes' state machine. It routes a record to a {@link RecipeState} by its first byte, and keeps what the parts
 * share: the namespace, the memory budget and the index of claims. Not thread-safe.
 */
public final class ReplicatedState {
    static final Refusal MALFORMED = Refusal.invalid("the command is malformed");

    private static final NamespaceUsage NO_USAGE = new NamespaceUsage();

    /** Set in a snapshot's version if it has the {@linkplain Table#optional optional} tables. */
    private static final int WITH_OPTIONAL = 1 << 16;

    /** The first mount version that has an {@link Upgrade}. */
    private static final int FIRST_UPGRADE = 3;

    /** In the order of their codes. */
    private final List<RecipeState<?>> parts = new ArrayList<>();

    private final List<RecipeState.NameOwner> nameOwners = new ArrayList<>();
    private final List<RecipeState.Finisher> finishers = new ArrayList<>();
    private final @Nullable RecipeState<?>[] byCode = new RecipeState<?>[Byte.MAX_VALUE + 1];
    private final List<Section> charged = new ArrayList<>();
    private final List<LongSupplier> overheads = new ArrayList<>();
    private final List<Section> reserved = new ArrayList<>();
    private final List<Section> evictableTables = new ArrayList<>();
    private final Timers timers = new Timers(this);
    private final Sessions sessions = new Sessions(this);
    private final Instances instances = new Instances(this);
    private final Deletions deletions = new Deletions(this);
    private final Map<Long, TreeMap<ClaimId, RecipeState<?>>> claimsBySession = new HashMap<>();
    private final List<ClaimId> changedClaims = new ArrayList<>();
    private final List<Integer> changedClients = new ArrayList<>();
    private final Clients clients = new Clients(this);
    private final Applications applications = new Applications(this);
    private final NameOrigins origins = new NameOrigins(this);
    private final Budget budget = new Budget(this);
    private NamespaceUsage usage = new NamespaceUsage();
    private NamespaceUsage evictable = new NamespaceUsage();
    private ReserveShares shares = new ReserveShares();
    private int version = 1;

    private long zxid;
    private int proposer;
    private long leaderTimeMillis;

    public ReplicatedState() {
        add(timers);
        add(budget);
        add(sessions);
        add(instances);
        add(deletions);
        add(clients);
        for (int each = FIRST_UPGRADE; each <= Records.VERSION; each++) {
            add(new Upgrade(this, each));
        }
        add(applications);
        add(origins);
    }

    public <P extends RecipeState<?>> P add(P part) {
        if (byCode[part.code()] != null) {
            throw new IllegalArgumentException("Two parts have the code " + part.code());
        }
        byCode[part.code()] = part;
        parts.add(part);
        charged.addAll(part.chargedTables());
        part.chargedTables().forEach(this::account);
        parts.sort(Comparator.comparingInt(RecipeState::code));
        selectParts(RecipeState.NameOwner.class, nameOwners);
        selectParts(RecipeState.Finisher.class, finishers);
        return part;
    }

    private <T> void selectParts(Class<T> type, List<T> selected) {
        selected.clear();
        for (RecipeState<?> part : parts) {
            if (type.isInstance(part)) {
                selected.add(type.cast(part));
            }
        }
    }

    private void account(Section table) {
        if (evictableTables.contains(table)) {
            table.reportTo((name, bytes) -> {
                usage.add(name, bytes);
                evictable.add(name, bytes);
            });
        } else {
            table.reportTo(reserved.contains(table) ? this::chargeReserved : usage::add);
        }
    }

    /** Lets no check count a table's rows, from mount version 6 on. Its part must evict those that exceed a limit. */
    public void markEvictable(Section table) {
        evictableTables.add(table);
    }

    /** Returns the share of {@link #usage} that gives way to other data. */
    NamespaceUsage evictable() {
        return has(Feature.EVICTABLE_TRACES) ? evictable : NO_USAGE;
    }

    /** Returns the part of {@link #usedBytes} that gives way to other data. */
    public long evictableBytes() {
        return evictable().total();
    }

    /** Charges a namespace for a row that may use the reserve. */
    public void chargeReserved(String name, long bytes) {
        usage.add(name, bytes);
        shares.add(name, bytes);
    }

    public Timers timers() {
        return timers;
    }

    public Instances instances() {
        return instances;
    }

    public Deletions deletions() {
        return deletions;
    }

    public Applications applications() {
        return applications;
    }

    public NameOrigins origins() {
        return origins;
    }

    public Clients clients() {
        return clients;
    }

    public Sessions sessions() {
        return sessions;
    }

    /**
     * Returns the highest mount version of the accepted records, including the one being applied. It is replicated, so a
     * part may choose its rules by it. Snapshots have this version.
     */
    public int version() {
        return version;
    }

    /** Returns whether the feature's rules apply; see {@link #version}. */
    public boolean has(Feature feature) {
        return version >= feature.version();
    }

    /** Returns a record whose only effect is to raise {@link #version} to the target; null if none is needed. */
    public byte @Nullable [] upgradeRecord(int target) {
        return version < target && target >= FIRST_UPGRADE ? Records.upgradeTo(target) : null;
    }

    RecipeState<?> part(int code) {
        return Objects.requireNonNull(byCode[code]);
    }

    List<RecipeState<?>> parts() {
        return parts;
    }

    // ---- Records

    public Result apply(byte[] record, Transaction transaction) {
        zxid = transaction.zxid().value();
        proposer = transaction.proposer().value();
        leaderTimeMillis = transaction.leaderTime().toEpochMilli();
        changedClaims.clear();
        changedClients.clear();
        RecipeState<?> part = partOf(record);
        if (part == null) {
            return MALFORMED;
        }
        int before = version;
        version = Math.max(version, Records.versionOf(record));
        Result result = part.decodeAndApply(record);
        if (result instanceof Refusal) {
            version = before;
        }
        for (RecipeState.Finisher each : finishers) {
            each.finishRecord();
        }
        return result;
    }

    private @Nullable RecipeState<?> partOf(byte[] record) {
        return record.length == 0 || record[0] < 0 ? null : byCode[record[0]];
    }

    /** Applies the record that the current one wraps, with a client as its proposer. */
    Result applyAs(int client, byte[] record) {
        proposer = client;
        RecipeState<?> part = partOf(record);
        return part == null || Records.versionOf(record) > version ? MALFORMED : part.decodeAndApply(record);
    }

    /** Returns the zxid of the record being applied, or of the last one. */
    public long zxid() {
        return zxid;
    }

    /** Returns the peer that proposed the record being applied. */
    public int proposer() {
        return proposer;
    }

    public long leaderTimeMillis() {
        return leaderTimeMillis;
    }

    // ---- Names and memory

    /** Checks that a name is valid and not used by another kind of recipe. */
    public @Nullable Refusal checkName(Kind kind, String name) {
        Refusal invalid = Checks.name("name", name);
        if (invalid != null) {
            return invalid;
        }
        for (RecipeState.NameOwner part : nameOwners) {
            Kind used = part.kindOf(name);
            if (used != null && used != kind) {
                return Refusal.conflict(kind.named(name) + " has the name of " + used.named(name)
                        + ", which is in use. Choose another name");
            }
        }
        return null;
    }

    /** Returns whether a recipe of any {@link Kind} uses the name. */
    public boolean isInUse(String name) {
        return nameOwners.stream().anyMatch(part -> part.kindOf(name) != null);
    }

    public Budget budget() {
        return budget;
    }

    public NamespaceUsage usage() {
        return usage;
    }

    public long usedBytes() {
        return bytesOf(charged);
    }

    private static long bytesOf(List<Section> tables) {
        long bytes = 0;
        for (Section table : tables) {
            bytes += table.bytes();
        }
        return bytes;
    }

    /** Returns the heap that the charged rows take at most. */
    public long footprint() {
        return usedBytes() + overhead();
    }

    /** Returns the heap that the charges miss. It counts against a heap, but not against the budget. */
    public long overhead() {
        long bytes = usage.padding() - evictable().padding() + usage.indexBytes();
        for (LongSupplier table : overheads) {
            bytes += table.getAsLong();
        }
        return bytes;
    }

    /** Returns what each table's rows are charged beyond their names and values, always in the same order. */
    public long[] allowances() {
        return charged.stream()
                .mapToLong(table -> Math.min(table.bytes(), (long) Charges.ROW_BYTES * table.size()))
                .toArray();
    }

    /** Counts the heap that each row of a table, or its index, takes beyond its charge; negative if it takes less. */
    public void addOverhead(Section table, long rowBytes) {
        overheads.add(() -> rowBytes * table.size());
    }

    /** Like {@link #addOverhead(Section, long)}, while the feature's rules apply. */
    public void addOverhead(Section table, long rowBytes, Feature feature) {
        overheads.add(() -> has(feature) ? rowBytes * table.size() : 0);
    }

    /** Checks growth that no namespace is charged for. */
    public @Nullable Refusal checkMemory(long moreBytes) {
        return budget.checkTotal(moreBytes, Budget.NO_GROWTH);
    }

    public @Nullable Refusal checkMemory(String name, long moreBytes) {
        return budget.check(Namespace.nameIn(name), moreBytes, moreBytes);
    }

    /** Counts a table against {@link Limits#RESERVED_BYTES} too. Its new rows must pass {@link #checkReserve}. */
    public void reserveFor(Section table) {
        reserved.add(table);
    }

    /**
     * Like {@link #checkMemory}, but also admits what fits into the reserve. The reserve is counted apart, because the
     * retry timers and deliveries of a full queue can exceed the budget by more than any fixed margin.
     */
    public @Nullable Refusal checkReserve(String name, long moreBytes) {
        return fitsReserve(moreBytes) || fitsShare(name, moreBytes) ? null : checkMemory(name, moreBytes);
    }

    public ReserveShares shares() {
        return shares;
    }

    /** Returns whether the name's namespace has so few claims that it may exceed a reserve that others have filled. */
    public boolean fitsShare(String name, long moreBytes) {
        return has(Feature.SEPARATE_TOKENS) && shares.admits(name, moreBytes, budget.reserve());
    }

    long reservedBytes() {
        return bytesOf(reserved);
    }

    public boolean fitsReserve(long moreBytes) {
        return has(Feature.MEMORY_RESERVE) && bytesOf(reserved) + moreBytes <= budget.reserve();
    }

    // ---- Claims

    /** Checks that the proposer may add this claim on this name. */
    public @Nullable Refusal checkClaim(ClaimId claim, Kind kind, String name) {
        return checkClaim(claim, kind, name, true);
    }

    /** @param needsMemory false if the claim may exceed the memory budget, because it serves to free memory */
    public @Nullable Refusal checkClaim(ClaimId claim, Kind kind, String name, boolean needsMemory) {
        Refusal refusal = checkNewClaim(claim);
        long bytes = needsMemory ? 2 * Charges.ofRow(name) : 0;
        return refusal != null
                ? refusal
                : Checks.first(
                        checkName(kind, name),
                        kind == Kind.QUEUE ? checkMemory(name, bytes) : checkReserve(name, bytes));
    }

    /** Checks that the proposer may add this claim, whatever it is for. */
    public @Nullable Refusal checkNewClaim(ClaimId claim) {
        if (!sessions.belongsToProposer(claim.session())) {
            return Refusal.SESSION_ENDED;
        }
        Map<ClaimId, RecipeState<?>> claims = claimsOf(claim.session());
        if (claims.containsKey(claim)) {
            return Refusal.invalid("request " + claim.request() + " of this session exists already");
        }
        return claims.size() >= Limits.CLAIMS_PER_SESSION
                ? Refusal.tooManyClaims()
                : applications.checkNamespace(claim.session());
    }

    public void registerClaim(ClaimId claim, RecipeState<?> part) {
        claimsBySession.computeIfAbsent(claim.session(), _ -> new TreeMap<>()).put(claim, part);
        if (Peers.isClient(proposer)) {
            markChanged(claim);
        }
    }

    public void unregisterClaim(ClaimId claim) {
        claimsBySession.computeIfPresent(claim.session(), (_, claims) -> {
            claims.remove(claim);
            return claims.isEmpty() ? null : claims;
        });
        markChanged(claim);
    }

    /** Returns the claims of a session in request order, each with its part. */
    Map<ClaimId, RecipeState<?>> claimsOf(long session) {
        Map<ClaimId, RecipeState<?>> claims = claimsBySession.get(session);
        return claims == null ? Map.of() : claims;
    }

    /** Returns whether a claim that may serve to free memory is admitted without any. A client gets only a few. */
    public boolean mayExceedBudget(ClaimId claim) {
        return !Peers.isClient(proposer) || claimsOf(claim.session()).size() < Clients.CLAIMS_BEYOND_BUDGET_MAX;
    }

    public Set<ClaimId> claimIdsOf(long session) {
        return claimsOf(session).keySet();
    }

    /** Returns what the owner of a claim needs to know about it. */
    public View.OfClaim viewOf(ClaimId claim) {
        RecipeState<?> part = claimsOf(claim.session()).get(claim);
        return part == null ? new View.Ended(claim) : part.viewOf(claim);
    }

    /** Returns whether the proposer may act on a claim. A node is trusted with all, and a client only with its own. */
    public boolean mayUse(ClaimId claim) {
        return !Peers.isClient(proposer) || sessions.belongsToProposer(claim.session());
    }

    public boolean hasClaim(ClaimId claim) {
        return claimsOf(claim.session()).containsKey(claim);
    }

    /** See {@link RecipeState#isHeld}. */
    public boolean isHeld(ClaimId claim, long item, long token) {
        RecipeState<?> part = claimsOf(claim.session()).get(claim);
        return part != null && mayUse(claim) && part.isHeld(claim, item, token);
    }

    /** Notes that the claim's process should look at it again. */
    public void markChanged(ClaimId claim) {
        changedClaims.add(claim);
    }

    void markChangedClient(int peer) {
        if (Peers.isClient(peer)) {
            changedClients.add(peer);
        }
    }

    /** Returns the clients whose connection or sessions the last record changed. */
    public List<Integer> changedClients() {
        return changedClients;
    }

    /** Returns the claims that the last record changed. */
    public List<ClaimId> changedClaims() {
        return changedClaims;
    }

    // ---- Snapshots

    /** Returns a view of the state. It copies one reference per table. */
    public Snapshot snapshot() {
        long at = zxid;
        int written = version;
        long footprint = footprint();
        boolean optional = tables(written, true).stream().anyMatch(table -> table.isOptional() && table.size() > 0);
        List<Snapshot> views =
                tables(written, optional).stream().map(Section::snapshot).toList();
        return out -> {
            out.writeInt(optional ? written | WITH_OPTIONAL : written);
            out.writeLong(at);
            if (written >= Feature.BUDGET.version()) {
                out.writeLong(footprint);
            }
            for (Snapshot view : views) {
                view.writeTo(out);
            }
        };
    }

    /** Reads a snapshot without touching the state, so it needs no lock. Returns the action that installs it. */
    public Runnable read(DataInput in) throws IOException {
        return read(in, _ -> {});
    }

    /** @param beforeRows receives the {@link #footprint} of a snapshot of version 4 or later */
    public Runnable read(DataInput in, LongConsumer beforeRows) throws IOException {
        int header = in.readInt();
        int stored = header & ~WITH_OPTIONAL;
        if (stored < 1 || stored > Records.VERSION) {
            throw new IOException("the recipes' snapshot has version " + stored
                    + ", and this node reads only up to version " + Records.VERSION + ". Upgrade zab-recipes");
        }
        long at = in.readLong();
        if (stored >= Feature.BUDGET.version()) {
            beforeRows.accept(in.readLong());
        }
        List<Runnable> installs = new ArrayList<>();
        List<Section> present = tables(stored, header != stored);
        for (Section table : tables(Records.VERSION, true)) {
            installs.add(present.contains(table) ? table.read(in) : table::clear);
        }
        return () -> {
            zxid = at;
            version = stored;
            installs.forEach(Runnable::run);
            usage = new NamespaceUsage();
            evictable = new NamespaceUsage();
            shares = new ReserveShares();
            charged.forEach(this::account);
            claimsBySession.clear();
            changedClaims.clear();
            parts.forEach(RecipeState::reindex);
        };
    }

    /** Frees the heap for a snapshot. The state is unusable until that is installed. */
    public void discard() {
        tables(Records.VERSION, true).forEach(Section::clear);
        parts.forEach(RecipeState::reindex);
    }

    private List<Section> tables(int ofVersion, boolean withOptional) {
        return parts.stream()
                .filter(part -> Records.versionOfCode(part.code()) <= ofVersion)
                .<Section>flatMap(part -> part.tables().stream())
                .filter(table -> table.firstVersion() <= ofVersion)
                .filter(table -> withOptional || !table.isOptional())
                .toList();
    }
}
