package io.zab.testkit.internal.sim;

import io.zab.message.Message;
import io.zab.protocol.Mark;
import io.zab.testkit.sim.Fault;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The trigger for targeted faults in one run: a kind of message being sent, or a branch being taken.
 *
 * @param at a {@link MessageTrigger} or a {@link Mark}
 * @param percent the probability of a fault at each trigger
 * @param beginning the procedure that the trigger starts, or null
 */
record FaultTrigger(Enum<?> at, int percent, @Nullable Beginning beginning) {
    /** A multi-step procedure that random faults rarely interrupt, and the fault that provokes it. */
    enum Beginning {
        PROMOTION(MessageTrigger.CONFIGURATION_SENT, Fault.EMPTY_DIRECTORY, 200),
        DISCOVERY(MessageTrigger.EPOCH_OFFERED, Fault.EMPTY_DIRECTORY, 150),
        SNAPSHOT(Mark.SNAP, Fault.OUTAGE, 20),
        CATCHING_UP(Mark.APPLIED_FROM_DISK, Fault.OUTAGE, 20);

        final Enum<?> at;
        final Fault fault;
        final int weight;

        Beginning(Enum<?> at, Fault fault, int weight) {
            this.at = at;
            this.fault = fault;
            this.weight = weight;
        }

        /** Whether the procedure waits for the disk rather than for other peers. */
        boolean waitsForItsDisk() {
            return at instanceof Mark;
        }
    }

    /** A smaller cluster has no quorum without both the leader and the learner being promoted. */
    private static final int PEERS_TO_PROMOTE_WITHOUT_THE_LEADER = 5;

    /** Most runs have no {@link LostFilesFault}, so they would never reach a trigger at its mark. */
    private static final Mark[] MARKS = Arrays.stream(Mark.values())
            .filter(mark -> mark != Mark.REFUSED_FOR_LOST_FILES)
            .toArray(Mark[]::new);

    /** Chooses a trigger in half of the runs. Half of those triggers start a {@link Beginning}. */
    static @Nullable FaultTrigger choose(SplittableRandom random, int peers) {
        if (random.nextBoolean()) {
            return null;
        }
        int percent = (int) Options.log(random, 2, 60);
        boolean promotion = peers >= PEERS_TO_PROMOTE_WITHOUT_THE_LEADER && random.nextInt(4) == 0;
        return switch (random.nextInt(6)) {
            case 0, 1, 2 -> {
                Beginning beginning = promotion ? Beginning.PROMOTION : any(Beginning.values(), random);
                yield new FaultTrigger(beginning.at, percent, beginning);
            }
            case 3 -> new FaultTrigger(any(MARKS, random), percent, null);
            default -> new FaultTrigger(any(MessageTrigger.values(), random), percent, null);
        };
    }

    /** Chooses a trigger within a voter change: its configuration or its seal. */
    static FaultTrigger atChanges(SplittableRandom random) {
        int percent = (int) Options.log(random, 10, 80);
        return switch (random.nextInt(3)) {
            case 0 -> new FaultTrigger(MessageTrigger.CONFIGURATION_SENT, percent, Beginning.PROMOTION);
            case 1 -> new FaultTrigger(MessageTrigger.CONFIGURATION_SENT, percent, null);
            default -> new FaultTrigger(Mark.PROMOTED, percent, null);
        };
    }

    private static <T> T any(T[] of, SplittableRandom random) {
        return of[random.nextInt(of.length)];
    }

    boolean isSent(Message message) {
        return at instanceof MessageTrigger moment && moment.isSent(message);
    }

    @Override
    public String toString() {
        return " at " + at + " " + percent + "%";
    }
}
