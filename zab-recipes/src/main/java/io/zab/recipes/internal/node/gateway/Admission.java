package io.zab.recipes.internal.node.gateway;

import io.zab.MountHost;
import io.zab.OverloadedException;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the clients' commands, and keeps them from using up the node's capacity. Tokens take turns, and so do the
 * connections of one token. A connection's commands keep their order.
 */
public final class Admission {
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int WEIGHT_MAX = 2048;
    private static final int WEIGHT_PER_TOKEN_MAX = WEIGHT_MAX / 2;

    /** The limit of both the urgent and the control lane, so that the node's own ticks and sessions still pass. */
    private static final int CONTROL_MAX = MountHost.CONTROL_PERMITS / 8;

    record Proposal(byte[] record, MountHost.Lane lane, RecipeHost.Completion completion) {
        /** Bulk writes must not shut out claims and releases, so small ones are free. */
        int charge() {
            return lane != MountHost.Lane.DIRECT && record.length <= Frames.UNIT_BYTES / 4 ? 0 : record.length;
        }
    }

    private static final class Share {
        final Set<Inlet> waiting = new LinkedHashSet<>();
        int connections;
        int weight;
    }

    private final RecipeProcess process;
    private final SharedMemory queuedMemory;
    private final Map<Rights, Share> shares = new LinkedHashMap<>();
    private final Set<Share> turns = new LinkedHashSet<>();
    private final Map<Object, Proposal> urgent = new LinkedHashMap<>();
    private final List<Object> urgentInFlight = new ArrayList<>();
    private int controlInFlight;
    private int weight;

    Admission(RecipeProcess process) {
        this.process = process;
        this.queuedMemory = new SharedMemory(process.host().heapBytes() / 8);
    }

    /** Returns null if the token has all the connections that it may have. */
    @Nullable
    Inlet open(Rights rights) {
        Share share = shares.computeIfAbsent(rights, any -> new Share());
        if (share.connections >= rights.connectionsMax()) {
            return null;
        }
        share.connections++;
        return new Inlet(rights, share);
    }

    /** The commands of one connection. */
    final class Inlet {
        private final Rights rights;
        private final Share share;
        private final Deque<Proposal> queued = new ArrayDeque<>();

        private Inlet(Rights rights, Share share) {
            this.rights = rights;
            this.share = share;
        }

        /** Returns a window with which all of the token's connections together fill half of its memory. */
        int windowBytes() {
            long even = queuedMemory.limitPerToken() / 2 / share.connections;
            return (int) Math.max(Frames.UNIT_BYTES, Math.min(Frame.COMMAND_WINDOW_BYTES, even));
        }

        void add(Proposal proposal) {
            if (!queuedMemory.tryReserve(rights, proposal.charge())) {
                proposal.completion()
                        .complete(
                                null,
                                new OverloadedException(
                                        "Not applied: the pending writes of this token's clients fill its share of the server's heap. Back off and retry"));
                return;
            }
            queued.add(proposal);
            share.waiting.add(this);
            pump(share);
        }

        void close() {
            queued.forEach(proposal -> queuedMemory.release(rights, proposal.charge()));
            queued.clear();
            share.waiting.remove(this);
            if (--share.connections == 0) {
                shares.values().removeIf(each -> each.connections == 0 && each.weight == 0);
            }
        }
    }

    private void pump(Share changed) {
        turns.add(changed);
        while (weight < WEIGHT_MAX && !turns.isEmpty()) {
            Share share = takeFirst(turns);
            if (!share.waiting.isEmpty() && share.weight < WEIGHT_PER_TOKEN_MAX) {
                Inlet inlet = takeFirst(share.waiting);
                Proposal next = inlet.queued.remove();
                queuedMemory.release(inlet.rights, next.charge());
                propose(share, next);
                if (!inlet.queued.isEmpty()) {
                    share.waiting.add(inlet);
                }
                turns.add(share);
            }
        }
    }

    private static <T> T takeFirst(Set<T> set) {
        T first = set.iterator().next();
        set.remove(first);
        return first;
    }

    private void propose(Share share, Proposal proposal) {
        int taken = Frames.weightOf(proposal.record());
        boolean demoted = proposal.lane() == MountHost.Lane.CONTROL && (taken > 1 || controlInFlight >= CONTROL_MAX);
        MountHost.Lane lane = demoted ? MountHost.Lane.PRIORITY : proposal.lane();
        int control = lane == MountHost.Lane.CONTROL ? 1 : 0;
        weight += taken;
        share.weight += taken;
        controlInFlight += control;
        process.host().propose(proposal.record(), lane, RecipeHost.NEVER, (result, failure) -> {
            weight -= taken;
            share.weight -= taken;
            controlInFlight -= control;
            proposal.completion().complete(result, failure);
            pump(share);
        });
    }

    // ---- Attaches, detaches and refutations

    /** Proposes a command ahead of the others, unless it is in flight. It replaces a waiting one of the same sender. */
    void urgently(Object sender, ClientCommand command, RecipeHost.Completion completion) {
        if (!urgentInFlight.contains(command)) {
            urgent.put(sender, new Proposal(Records.encode(command), MountHost.Lane.URGENT, completion));
            pumpUrgent();
        }
    }

    void cancelUrgent(Object sender) {
        urgent.remove(sender);
    }

    private void pumpUrgent() {
        var waiting = urgent.entrySet().iterator();
        while (urgentInFlight.size() < CONTROL_MAX && waiting.hasNext()) {
            var next = waiting.next();
            Object sender = next.getKey();
            Proposal proposal = next.getValue();
            if (!urgentInFlight.contains(sender)) {
                waiting.remove();
                urgentInFlight.add(sender);
                process.host().propose(proposal.record(), proposal.lane(), RecipeHost.NEVER, (result, failure) -> {
                    urgentInFlight.remove(sender);
                    proposal.completion().complete(result, failure);
                    pumpUrgent();
                });
            }
        }
    }
}
