package io.zab.testkit.internal.exhaustive;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.message.FormationId;
import io.zab.message.Opening;
import io.zab.protocol.PeerStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Numbers all states of single members, and caches the result of each state and input. */
final class Members {
    /** The facts that determine a member's choices. They are kept even when the member is evicted. */
    record Facts(
            boolean alive,
            int pending,
            @Nullable Opening opening,
            @Nullable FormationId clusterId,
            boolean established) {}

    private record StepKey(int member, long input) {}

    /** All that the model learns of a step. Exceptions are compared by identity. */
    private record Output(
            int peer, List<Event> events, @Nullable RuntimeException failure) {}

    private final Map<Output, Integer> outputs = new HashMap<>();
    private final Fingerprint fingerprint;
    private final Messages messages;
    private final ReplayCache<Member, Input> members;
    private final List<Facts> facts = new ArrayList<>();
    private final LongIntMap numbers = new LongIntMap();
    private final Map<StepKey, Step> steps = new HashMap<>();

    Members(ClassLayouts shapes, Messages messages, int kept) {
        this.fingerprint = new Fingerprint(shapes, Fingerprint.InsertionOrder.SIGNIFICANT);
        this.messages = messages;
        this.members = new ReplayCache<>(new Copier(shapes), Members::replay, kept);
    }

    private static void replay(Member member, Input input) {
        member.step(input);
        member.take();
    }

    int count() {
        return members.size();
    }

    Facts facts(int member) {
        return facts.get(member);
    }

    /** Adds a member in its initial state and returns its number. */
    int begin(Member member) {
        numbers.putIfAbsent(hash(member), members.size());
        facts.add(factsOf(member));
        return members.add(member);
    }

    private long hash(Member member) {
        return fingerprint.of(member, member.clock());
    }

    private static Facts factsOf(Member member) {
        if (!member.isAlive()) {
            return new Facts(false, 0, null, null, false);
        }
        PeerStatus status = member.peer().status();
        return new Facts(
                true,
                member.log().pending(),
                member.opening(),
                status.clusterId(),
                status.role() == Role.LEADING && status.established());
    }

    /**
     * Returns the step that {@code member} takes on {@code input}.
     *
     * @param code a number that identifies {@code input}
     */
    Step step(int member, long code, Input input) {
        return steps.computeIfAbsent(new StepKey(member, code), _ -> compute(member, input));
    }

    private Step compute(int number, Input input) {
        Member member = members.copy(number);
        RuntimeException failure = null;
        try {
            member.step(input);
        } catch (RuntimeException e) {
            failure = e;
        }
        Member.Done done = member.take();
        return new Step(
                outputs.computeIfAbsent(new Output(member.id(), done.events(), failure), _ -> outputs.size()),
                failure == null ? after(number, input, member) : number,
                done.events(),
                done.events().stream().anyMatch(Event::isRemembered),
                done.sent().stream().mapToInt(one -> one.to().value()).toArray(),
                done.sent().stream()
                        .mapToInt(one -> messages.number(one.message()))
                        .toArray(),
                List.<PeerId>copyOf(done.broken()),
                failure);
    }

    private int after(int number, Input input, Member member) {
        int known = numbers.putIfAbsent(hash(member), members.size());
        if (known >= 0) {
            return known;
        }
        facts.add(factsOf(member));
        return members.add(member, number, input);
    }

    /** Returns the member in this state, which the caller must not modify. */
    Member of(int number) {
        return members.of(number);
    }

    /** Returns a copy of the member in this state. */
    Member copy(int number) {
        return members.copy(number);
    }
}
