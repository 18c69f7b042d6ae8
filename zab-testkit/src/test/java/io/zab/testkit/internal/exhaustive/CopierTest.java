package io.zab.testkit.internal.exhaustive;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.message.Promise;
import io.zab.message.StoreOp;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The search relies on copies being equal to their originals and independent of them. */
class CopierTest {
    private final ClassLayouts layouts = new ClassLayouts();
    private final Copier copier = new Copier(layouts);
    private final Fingerprint fingerprint = new Fingerprint(layouts, Fingerprint.InsertionOrder.SIGNIFICANT);

    @Test
    void copyEqualsOriginalAndIsIndependent() {
        TransitionSystem world = new TransitionSystem(3);
        PathBuilder path = new PathBuilder(world).allUp();
        for (int next = world.defaultChoice(path.state()); next >= 0; next = world.defaultChoice(path.state())) {
            for (int id = 1; id <= 3; id++) {
                assertIndependentCopy(
                        world.members().copy(path.state()[world.at().member(id)]));
            }
            path.take(next);
        }
    }

    private void assertIndependentCopy(Member original) {
        long before = of(original);
        Member copy = copier.copy(original);
        assertThat(of(copy)).isEqualTo(before);
        copy.step(new Input.Timeout());
        copy.step(new Input.Submit());
        copy.take();
        assertThat(of(copy)).isNotEqualTo(before);
        assertThat(of(original)).isEqualTo(before);
    }

    private long of(Member member) {
        return fingerprint.of(member, member.clock());
    }

    /** Otherwise a state would depend on which other states were explored. */
    @Test
    void expandingAStateDoesNotModifyIt() {
        TransitionSystem world = new TransitionSystem(3);
        PathBuilder path = new PathBuilder(world).allUp();
        for (int next = world.defaultChoice(path.state()); next >= 0; next = world.defaultChoice(path.state())) {
            int[] state =
                    path.allow(Budget.CRASH, 1).allow(Budget.FORCE_LEADER, 1).state();
            List<Long> before = hashes(world, state);
            world.choices(state, choice -> world.after(state, choice));
            assertThat(hashes(world, state)).isEqualTo(before);
            path.take(next);
        }
    }

    private List<Long> hashes(TransitionSystem world, int[] state) {
        List<Long> all = new ArrayList<>();
        all.add(fingerprint.of(world.checker().of(state[world.at().modelState()]), 0));
        for (int id = 1; id <= 3; id++) {
            all.add(of(world.members().of(state[world.at().member(id)])));
        }
        return all;
    }

    /** With a cache of one, evicted states are rebuilt over many steps. */
    @Test
    void rebuiltStatesEqualTheOriginals() {
        List<Integer> choices =
                new PathBuilder(new TransitionSystem(3)).allUp().settle().choices();
        TransitionSystem all = new TransitionSystem(3);
        TransitionSystem few = new TransitionSystem(new Cluster(3, 3), 1);
        int[] state = all.initial();
        int[] same = few.initial();
        for (int choice : choices) {
            state = all.after(state, choice);
            same = few.after(same, choice);
            assertThat(same).isEqualTo(state);
        }
        for (int modelState = all.checker().count() - 1; modelState >= 0; modelState -= 7) {
            assertThat(fingerprint.of(few.checker().of(modelState), 0))
                    .isEqualTo(fingerprint.of(all.checker().of(modelState), 0));
        }
        for (int member = all.members().count() - 1; member >= 0; member -= 7) {
            assertThat(of(few.members().of(member))).isEqualTo(of(all.members().of(member)));
        }
    }

    @Test
    void timestampsAreHashedRelativeToNow() {
        List<Object> one = new ArrayList<>(List.of(Fingerprint.EPOCH + 5));
        List<Object> other = new ArrayList<>(List.of(Fingerprint.EPOCH + 7));
        assertThat(fingerprint.of(one, Fingerprint.EPOCH + 1))
                .isEqualTo(fingerprint.of(other, Fingerprint.EPOCH + 3))
                .isNotEqualTo(fingerprint.of(other, Fingerprint.EPOCH + 1));
    }

    @Test
    void crashKeepsAnyPrefixOfPendingOperations() {
        for (int kept = 0; kept <= 2; kept++) {
            ValueLog log = new ValueLog(TransitionSystem.storage(1, 0));
            log.offer(1, new StoreOp.SavePromise(new Promise(1, io.zab.PeerId.of(1))));
            log.offer(2, new StoreOp.SavePromise(new Promise(2, io.zab.PeerId.of(2))));
            log.crash(kept);
            assertThat(log.recovered().promise().epoch()).isEqualTo(kept);
        }
    }
}
