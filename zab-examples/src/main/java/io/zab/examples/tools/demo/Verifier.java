package io.zab.examples.tools.demo;

import io.zab.Zxid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the acknowledged writes with the state of each node.
 *
 * <p>Every key is written once, with the key as its value, so a write applied twice has a zxid other than the
 * acknowledged one. A write with an unknown outcome may be present or absent, as long as all nodes agree.
 */
final class Verifier {
    private static final int FINDINGS_MAX = 10;

    private final Ledger ledger;
    private final Set<String> lost = new HashSet<>();
    private final Set<String> duplicated = new HashSet<>();
    private final Set<String> invented = new HashSet<>();
    private final List<String> findings = new ArrayList<>();

    private Verifier(Ledger ledger) {
        this.ledger = ledger;
    }

    static Verdict verify(Ledger ledger, List<NodeState> states) {
        Verifier verifier = new Verifier(ledger);
        states.forEach(verifier::check);
        boolean equal = states.stream().map(NodeState::sha256).distinct().count() == 1
                && states.stream().map(NodeState::zxid).distinct().count() == 1;
        if (!equal) {
            verifier.find("the states differ: "
                    + states.stream()
                            .map(state -> "node " + state.node() + " has "
                                    + state.entries().size() + " entries up to " + state.zxid() + ", sha256 "
                                    + state.sha256())
                            .toList());
        }
        return new Verdict(
                verifier.lost.size(),
                verifier.duplicated.size(),
                verifier.invented.size(),
                equal,
                List.copyOf(verifier.findings));
    }

    private void check(NodeState state) {
        for (Map.Entry<String, Zxid> written : ledger.acknowledged().entrySet()) {
            String key = written.getKey();
            NodeState.Entry entry = state.entries().get(key);
            if (entry == null || !entry.value().equals(key)) {
                lost.add(key);
                find("lost at node " + state.node() + ": " + key + ", acknowledged at " + written.getValue() + ", is "
                        + (entry == null ? "not there" : "\"" + entry.value() + "\""));
            } else if (!entry.zxid().equals(written.getValue())) {
                duplicated.add(key);
                find("duplicated at node " + state.node() + ": " + key + ", acknowledged at " + written.getValue()
                        + ", has " + entry.zxid());
            }
        }
        for (String key : state.entries().keySet()) {
            if (!ledger.acknowledged().containsKey(key) && !ledger.isUnknown(key)) {
                invented.add(key);
                find("invented at node " + state.node() + ": " + key
                        + (ledger.refused().contains(key) ? " was refused as not applied" : " was never written"));
            }
        }
    }

    private void find(String finding) {
        if (findings.size() < FINDINGS_MAX) {
            findings.add(finding);
        }
    }
}
