package io.zab.testkit.internal.exhaustive;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** Records the parent state and the choice by which each state was first reached. */
final class ParentLinks {
    private int[] from = new int[1 << 16];
    private int[] choice = new int[1 << 16];
    private int count = 1;

    /** Records a new state and returns its number. The start state is number 0. */
    int add(int before, int by) {
        if (count == from.length) {
            from = Arrays.copyOf(from, 2 * count);
            choice = Arrays.copyOf(choice, 2 * count);
        }
        from[count] = before;
        choice[count] = by;
        return count++;
    }

    /** Returns the choices that lead from the start state to this state. */
    List<Integer> to(int state) {
        List<Integer> way = new ArrayList<>();
        for (int at = state; at != 0; at = from[at]) {
            way.add(choice[at]);
        }
        Collections.reverse(way);
        return way;
    }
}
