package io.zab.protocol.control;

import io.zab.protocol.PeerStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Shares the voters' pending {@link UpgradeStep}s, and finishes an upgrade on request (rule C8).
 *
 * <p>A voter that holds a version back announces nothing about it, so no node can activate it. A request to finish lifts
 * the holds only while it is repeated. It is never stored, so it cannot finish a later upgrade.
 */
final class Upgrades {
    private static final long CHECK_NANOS = Control.REPEAT_NANOS / 10;
    private static final long RELEASE_NANOS = 2 * Control.REPEAT_NANOS;
    private static final long WARNING_GAP_NANOS = Duration.ofHours(1).toNanos();

    /** @param seen the steps that were pending during the request, except those of mounts that this node lacks */
    private record Request(long deadlineNanos, Consumer<List<String>> answer, Map<Integer, UpgradeStep> seen) {}

    private final ControlSettings settings;
    private final HoldPolicy policy;
    private final Activations activations;
    private final NoteLinks links;
    private final ControlEffects effects;
    private final List<Request> requests = new ArrayList<>();
    private List<UpgradeStep> own = List.of();
    private volatile List<UpgradeStep> pending = List.of();
    private int payloadBytes;
    private long checkAt;
    private long warnAt;
    private long releasedUntil;

    Upgrades(
            ControlSettings settings,
            HoldPolicy policy,
            Activations activations,
            NoteLinks links,
            ControlEffects effects,
            long now) {
        this.settings = settings;
        this.policy = policy;
        this.activations = activations;
        this.links = links;
        this.effects = effects;
        this.checkAt = now;
        this.warnAt = now;
        this.releasedUntil = now;
    }

    /** Any thread. */
    List<String> describePending() {
        return pending.stream().map(UpgradeStep::text).toList();
    }

    /** Any thread. */
    boolean isHeld() {
        return pending.stream().anyMatch(UpgradeStep::held);
    }

    /** Makes this round decide anew, because an input may have changed what is held. */
    void recheck(long now) {
        checkAt = now;
    }

    void finish(long deadlineNanos, Consumer<List<String>> answer, long now) {
        requests.add(new Request(deadlineNanos, answer, new TreeMap<>()));
        recheck(now);
    }

    void onSteps(NoteLinks.Link link, List<UpgradeStep> steps, long now) {
        if (!steps.equals(link.stepsReceived)) {
            link.stepsReceived = steps;
            recheck(now);
        }
    }

    void onFinish(long now) {
        releasedUntil = now + RELEASE_NANOS;
    }

    boolean isIdle() {
        return requests.isEmpty();
    }

    /** Call it in each round, before the activations advance. */
    void advance(PeerStatus status, int clusterPayloadBytes, long now) {
        if (now - checkAt >= 0) {
            policy.checkReadiness(status.members(), clusterPayloadBytes, now);
        }
        if (!status.ready()) {
            recheck(now);
            requests.removeIf(
                    request -> answer(request, List.of("this node is not ready: " + status.notReadyReason()), now));
        } else if (now - checkAt >= 0) {
            checkAt = now + CHECK_NANOS;
            payloadBytes = clusterPayloadBytes;
            shareOwnSteps(status, now);
            collectSteps(status);
            requests.removeIf(request -> answer(request, remaining(request), now));
            if (!requests.isEmpty()) {
                releasedUntil = now + RELEASE_NANOS;
                status.peers().forEach(voter -> links.send(voter.peer(), new Note.Finish()));
            }
        }
    }

    private void shareOwnSteps(PeerStatus status, long now) {
        boolean finishing = now - releasedUntil < 0;
        boolean reminds = now - warnAt >= 0;
        List<UpgradeStep> steps = policy.steps(status.members(), payloadBytes, finishing);
        for (UpgradeStep step : steps) {
            if (finishing) {
                activations.requests.requestIfNeededFor(step.mount(), step.target());
            } else if (step.held() && (reminds || !own.contains(step))) {
                effects.warn(step.text());
                warnAt = now + WARNING_GAP_NANOS;
            }
        }
        own = steps;
        links.forEach((peer, link) -> {
            // A note may be lost, which must not keep a hold in place.
            if ((finishing || !link.stepsSent.equals(steps)) && links.send(peer, new Note.PendingSteps(steps))) {
                link.stepsSent = steps;
            }
        });
    }

    /** A step is held if any voter holds it. */
    private void collectSteps(PeerStatus status) {
        List<UpgradeStep> all = new ArrayList<>(own);
        for (PeerStatus.Other voter : status.peers()) {
            NoteLinks.Link link = links.to(voter.peer());
            if (link != null) {
                all.addAll(link.stepsReceived);
            }
        }
        all.removeIf(this::isDone);
        Map<Integer, UpgradeStep> byMount = new TreeMap<>();
        Map<Integer, String> held = new TreeMap<>();
        for (UpgradeStep step : all) {
            byMount.merge(step.mount(), step, (first, next) -> next.held() && !first.held() ? next : first);
            if (step.held()) {
                held.putIfAbsent(step.mount(), step.text());
            }
        }
        pending = List.copyOf(byMount.values());
        effects.holdPayloadLimit(held.remove(UpgradeStep.PAYLOAD) != null);
        activations.hold(held);
    }

    private boolean isDone(UpgradeStep step) {
        return step.target()
                <= (step.mount() == UpgradeStep.PAYLOAD
                        ? payloadBytes
                        : activations.automatic.activeVersion(step.mount()));
    }

    /** A step also disappears if its voter stops, or applies it first. The request waits until this node has applied it. */
    private List<String> remaining(Request request) {
        request.seen().values().removeIf(this::isDone);
        Map<Integer, UpgradeStep> steps = new TreeMap<>(request.seen());
        for (UpgradeStep step : pending) {
            steps.put(step.mount(), step);
            if (step.mount() == UpgradeStep.PAYLOAD
                    || settings.activatable().stream()
                            .anyMatch(mount -> mount.own().id() == step.mount())) {
                request.seen().put(step.mount(), step);
            }
        }
        return steps.values().stream().map(UpgradeStep::text).toList();
    }

    private static boolean answer(Request request, List<String> remaining, long now) {
        boolean ends = remaining.isEmpty() || now - request.deadlineNanos() >= 0;
        if (ends) {
            request.answer().accept(remaining);
        }
        return ends;
    }
}
