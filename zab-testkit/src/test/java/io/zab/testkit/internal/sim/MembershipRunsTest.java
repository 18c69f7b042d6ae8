package io.zab.testkit.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.message.StorageId;
import io.zab.protocol.Effects;
import io.zab.testkit.TestSize;
import io.zab.testkit.internal.cli.Simulate;
import io.zab.testkit.internal.run.Failure;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Worlds;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests runs with voter changes, observer churn and mixed feature levels; see {@link Operator}. */
class MembershipRunsTest {
    private static final int SEEDS = TestSize.of(100, 1000);
    private static final int EXTRA_SEEDS_MAX = 2000;

    /** About one seed in 500 reaches these. {@code ObserverIdTest} and {@code LeaderChangesTest} cover them. */
    private static final Set<MembershipEvent> RARE =
            Set.of(MembershipEvent.ID_SUPERSEDED, MembershipEvent.LEVEL_ONE_STOPPED);

    private final Coverage coverage = new Coverage();

    private List<String> failures(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .parallel()
                .mapToObj(seed -> {
                    Plan plan = Plan.of(seed);
                    SimCluster simulation = Worlds.MEMBERSHIP.make(plan, null, 1);
                    Failure failure = Failure.of(simulation, plan);
                    coverage.add(simulation.coverage());
                    return failure;
                })
                .filter(Objects::nonNull)
                .map(failure -> failure.message() + "\n" + Simulate.replay(failure.exactly()) + " --membership")
                .toList();
    }

    private List<MembershipEvent> neverReached() {
        return Arrays.stream(MembershipEvent.values())
                .filter(event -> coverage.count(event) == 0 && !RARE.contains(event))
                .toList();
    }

    @Test
    void aFewRunsChangeVotersAndKeepAllInvariants() {
        assertThat(failures(1, 8)).isEmpty();
        assertThat(neverReached()).doesNotContain(MembershipEvent.CHANGE_COMMITTED, MembershipEvent.OBSERVER_JOINED);
    }

    /** {@link Deployment} gives the processes of these seeds different payload limits. */
    @Test
    @Tag("long")
    void payloadLimitRisesUnderFaults() {
        for (long seed = 5; seed < 200; seed += 8) {
            assertThat(failures(seed, seed)).isEmpty();
        }
        assertThat(coverage.count(MembershipEvent.PAYLOAD_LIMIT_RAISED)).isPositive();
    }

    @Test
    void closingPeerThatLeadsAgainAsTheOnlyVoterMayLeaveAtOnce() {
        assertThat(failures(389093375410L, 389093375410L)).isEmpty();
    }

    @Test
    void candidateLinkedOnlyToObserversMayReportItsWithdrawalLater() {
        assertThat(failures(389093379660L, 389093379660L)).isEmpty();
    }

    @Test
    @Tag("long")
    void runsKeepAllInvariantsAndReachTheMembershipEvents() {
        assertThat(failures(1, SEEDS)).isEmpty();
        // A code change alters the schedule, so the rarest events may need more seeds.
        for (long last = SEEDS; !neverReached().isEmpty() && last < SEEDS + EXTRA_SEEDS_MAX; last += 20) {
            assertThat(failures(last + 1, last + 20)).isEmpty();
        }
        assertThat(neverReached()).isEmpty();
    }

    @Test
    @Tag("long")
    void peersKeepNoStateOfDepartedObservers() throws ReflectiveOperationException {
        int departed = 0;
        int remembered = 0;
        for (long seed = 1; seed <= TestSize.of(15, 100); seed++) {
            Options options = Options.withMembership(seed, 0, Plan.STEPS, Reduction.NONE);
            SimCluster simulation = new SimCluster(options, null);
            Set<StorageId> observers = new TreeSet<>();
            for (long until = 500; until < options.steps && options.layout.observers() > 0; until += 500) {
                simulation.run(until);
                for (int id = options.peers; id >= 1; id--) {
                    SimProcess process = simulation.process(id);
                    if (process != null && !process.settings().listens()) {
                        observers.add(process.opening().storage());
                    } else if (process != null) {
                        Set<StorageId> known = directoriesKnownTo(process);
                        known.retainAll(observers);
                        // A peer has at most one link to each machine.
                        assertThat(known)
                                .as("seed %d, step %d, peer %d", seed, until, id)
                                .hasSizeLessThanOrEqualTo(options.layout.observers());
                        remembered += known.size();
                    }
                }
            }
            departed += Math.max(0, observers.size() - options.layout.observers());
        }
        assertThat(departed).isGreaterThan(20);
        assertThat(remembered)
                .as("references to linked observers, which show that the search works")
                .isPositive();
    }

    /** Returns every storage id in the object graph of the process's peer. */
    private static Set<StorageId> directoriesKnownTo(SimProcess process) throws ReflectiveOperationException {
        Field peer = SimProcess.class.getDeclaredField("peer");
        peer.setAccessible(true);
        Set<StorageId> found = new TreeSet<>();
        collect(peer.get(process), Collections.newSetFromMap(new IdentityHashMap<>()), found);
        return found;
    }

    private static void collect(@Nullable Object at, Set<Object> visited, Set<StorageId> found)
            throws IllegalAccessException {
        if (at == null || at instanceof Effects || !visited.add(at)) {
            return;
        }
        List<@Nullable Object> parts = new ArrayList<>();
        if (at instanceof StorageId storage) {
            found.add(storage);
        } else if (at instanceof Collection<?> collection) {
            parts.addAll(collection);
        } else if (at instanceof Map<?, ?> map) {
            parts.addAll(map.keySet());
            parts.addAll(map.values());
        } else if (at instanceof Object[] array) {
            parts.addAll(Arrays.asList(array));
        }
        for (Class<?> type = at.getClass(); isProtocolState(type); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                    field.setAccessible(true);
                    parts.add(field.get(at));
                }
            }
        }
        for (Object part : parts) {
            collect(part, visited, found);
        }
    }

    private static boolean isProtocolState(Class<?> type) {
        return type.getName().startsWith("io.zab.protocol.") || type.getName().startsWith("io.zab.message.");
    }
}
