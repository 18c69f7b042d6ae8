package io.zab.examples.tools.demo;

import java.util.List;

/**
 * The result of comparing the ledger with the nodes' states.
 *
 * @param lost the number of acknowledged writes missing on some node
 * @param duplicated the number of writes applied twice, which shows as a zxid other than the acknowledged one
 * @param invented the number of keys present on some node although they were rejected or never written
 * @param statesEqual whether all nodes have the same digest and zxid
 * @param findings descriptions of the first few problems
 */
record Verdict(int lost, int duplicated, int invented, boolean statesEqual, List<String> findings) {
    boolean good() {
        return lost == 0 && duplicated == 0 && invented == 0 && statesEqual;
    }
}
