package io.zab.server.threads;

import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One step of a run, written as {@code KIND:node:variant}. Every list of operations is valid, so a failing list can be
 * shortened.
 *
 * @param node the id of the target. If that node does not run or does not suit the kind, the number selects another
 * @param variant the seed for the step's other choices
 */
record Operation(Kind kind, int node, int variant) {
    enum Kind {
        RESTART,
        POWER_LOSS,
        POWER_LOSS_OF_ALL,
        DISK_FAILS,
        DISK_LOW,
        CUT_OFF,
        TRANSFER,
        APPLY_HANGS,
        APPLY_THROWS,
        APPLY_CLOSES,
        SNAPSHOT_HANGS,
        SNAPSHOT_FAILS,
        CALLBACK_CLOSES,
        EXECUTOR_ENDS,

        ROLL_OUT,
        UNDO_CANARY,
        RESIZE,
        REPLACE_DISK,
        OBSERVER,
        CLIENT,
        OUTAGE,
        COMPARE,
        REPAIR,
        WRONG_OBSERVER,
        HUNG_OBSERVER,
        BACK_UP,
        RESTORE,
        SALVAGE,
        FILL,
        DRAIN,
        MISTAKES,

        WRONG_ROLLOUT,
        WRONG_VOTER,
        UNDO_PAYLOAD,
        UNDO_MOUNT,
        STALE_LIST,
        SMALL_CANARY,
        SMALL_HEAPS,
        DATABASE_THROWS,
        DATABASE_HANGS;

        static Set<Kind> faults() {
            return EnumSet.range(RESTART, EXECUTOR_ENDS);
        }
    }

    static Operation choose(List<Kind> kinds, int nodes, SplittableRandom random) {
        return new Operation(kinds.get(random.nextInt(kinds.size())), 1 + random.nextInt(nodes), random.nextInt(1000));
    }

    static Operation parse(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != 3) {
            throw new IllegalArgumentException("\"" + text + "\" is not an operation. Write KIND:node:variant");
        }
        return new Operation(Kind.valueOf(parts[0]), Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
    }

    int target(Collection<Integer> candidates) {
        return candidates.contains(node) ? node : List.copyOf(candidates).get(Math.floorMod(node, candidates.size()));
    }

    @Override
    public String toString() {
        return kind + ":" + node + ":" + variant;
    }
}
