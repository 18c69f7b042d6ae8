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

    /** A token's proposals in flight may take about this long to apply, because all other records wait behind them. */
    private static final long APPLY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    /** A record's time counts at most this much, because it may include a pause of the process. */
    private static final long SAMPLE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /** The objects of a waiting command. */
    private static final int PROPOSAL_BYTES = 128;

    record Proposal(byte[] record, MountHost.Lane lane, RecipeHost.Completion completion) {
        int charge() {
            return PROPOSAL_BYTES + record.length;
        }

        /** Bulk writes must not shut out claims and releases, so small ones always pass. */
        boolean mayBeRefused() {
            return lane == MountHost.Lane.DIRECT || record.length > Frames.UNIT_BYTES / 4;
        }
    }

    /** The proposals of one token. */
    static final class Share {
        private final Set<Inlet> waiting = new LinkedHashSet<>();
        private int weight;
        private int inFlight;
        private long meanApplyNanos;
        private long bytes;

        /** The node copies each proposal, so a small account also limits the bytes in flight. */
        private long bytesMax;

        boolean isIdle() {
            return inFlight == 0;
        }

        void onApplied(long nanos) {
            meanApplyNanos += (Math.min(nanos, SAMPLE_NANOS_MAX) - meanApplyNanos) / 32;
        }

        private boolean mayPropose() {
            return weight < WEIGHT_PER_TOKEN_MAX && bytes <= bytesMax && inFlight * meanApplyNanos < APPLY_NANOS_MAX;
        }
    }

    private final RecipeProcess process;
    private final Set<Share> turns = new LinkedHashSet<>();
    private final Map<Object, Proposal> urgent = new LinkedHashMap<>();
    private final List<Object> urgentInFlight = new ArrayList<>();
    private int controlInFlight;
    private int weight;

    Admission(RecipeProcess process) {
        this.process = process;
    }

    /** The commands of one connection. */
    final class Inlet {
        private final Connection connection;
        private final Account account;
        private final Share share;
        private final Deque<Proposal> queued = new ArrayDeque<>();

        Inlet(Connection connection, Account account) {
            this.connection = connection;
            this.account = account;
            this.share = account.proposals;
        }

        /** Returns a window with which all of the token's connections together stay well within its account. */
        int windowBytes() {
            long even = account.requestLimit() / 4 / Math.max(1, account.connections.size());
            return Math.clamp(even, Frames.UNIT_BYTES, Frame.COMMAND_WINDOW_BYTES);
        }

        /** One command of a token may always wait, however small its account is. */
        void add(Proposal proposal) {
            if (proposal.mayBeRefused() && !share.waiting.isEmpty() && !account.fitsRequests(proposal.charge())) {
                String cause = account.explainRefusal("pending writes", "Back off and retry");
                proposal.completion().complete(null, new OverloadedException("Not applied: " + cause));
                return;
            }
            connection.chargeRequests(proposal.charge());
            share.bytesMax = account.requestLimit() / 2;
            queued.add(proposal);
            share.waiting.add(this);
            pump(share);
        }

        void close() {
            queued.clear();
            share.waiting.remove(this);
        }
    }

    private void pump(Share changed) {
        turns.add(changed);
        while (weight < WEIGHT_MAX && !turns.isEmpty()) {
            Share share = takeFirst(turns);
            if (!share.waiting.isEmpty() && share.mayPropose()) {
                Inlet inlet = takeFirst(share.waiting);
                Proposal next = inlet.queued.remove();
                inlet.connection.chargeRequests(-next.charge());
                propose(share, next);
                if (!inlet.queued.isEmpty()) {
                    share.waiting.add(inlet);
                }
                turns.add(share);
            }
        }
    }

    static <T> T takeFirst(Set<T> set) {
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
        share.inFlight++;
        share.bytes += proposal.record().length;
        controlInFlight += control;
        process.host().propose(proposal.record(), lane, RecipeHost.NEVER, (result, failure) -> {
            weight -= taken;
            share.weight -= taken;
            share.inFlight--;
            share.bytes -= proposal.record().length;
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
