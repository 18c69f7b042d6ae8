package io.zab.server.threads;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.zookeeper.ZkServer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The code and settings that an operator deploys.
 *
 * @param version the version of the account's mount
 * @param extraMounts the ids of further mounts, to which nothing writes
 * @param heapMib the state that a node's heap holds
 * @param previousZab whether the recipes' mount has the version before today's
 * @param wrong whether the account computes a wrong state
 */
record Release(
        int version,
        List<Integer> extraMounts,
        int payloadMib,
        int budgetMib,
        int heapMib,
        boolean previousZab,
        boolean wrong) {
    /** Has the memory budget that results from the Kubernetes manifest. */
    static final Release FIRST = new Release(1, List.of(), 2, 307, 16, false, false);

    Release withNextVersion() {
        return new Release(version + 1, extraMounts, payloadMib, budgetMib, heapMib, previousZab, wrong);
    }

    Release withMount(int id) {
        List<Integer> mounts =
                Stream.concat(extraMounts.stream(), Stream.of(id)).toList();
        return new Release(version, mounts, payloadMib, budgetMib, heapMib, previousZab, wrong);
    }

    Release withLimits(int newPayloadMib, int newBudgetMib) {
        return new Release(version, extraMounts, newPayloadMib, newBudgetMib, heapMib, previousZab, wrong);
    }

    Release withHeap(int newHeapMib) {
        return new Release(version, extraMounts, payloadMib, budgetMib, newHeapMib, previousZab, wrong);
    }

    Release withPreviousZab(boolean previous) {
        return new Release(version, extraMounts, payloadMib, budgetMib, heapMib, previous, wrong);
    }

    Release withBug() {
        return new Release(version, extraMounts, payloadMib, budgetMib, heapMib, previousZab, true);
    }

    Mount<Long, Long, Account> newAccount() {
        return Mount.of(1, Account.NAME, version, Codec.longs(), new Account(wrong));
    }

    /** Returns ZooKeeper's mount, without a client port, and the extra mounts. */
    List<Mount<?, ?, ?>> newOtherMounts() {
        List<Mount<?, ?, ?>> mounts = new ArrayList<>();
        mounts.add(ZkServer.builder().build().mount());
        extraMounts.forEach(id -> mounts.add(Mount.of(id, "extra" + id, 1, Codec.longs(), new Account(false))));
        return mounts;
    }
}
