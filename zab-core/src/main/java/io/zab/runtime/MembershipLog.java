package io.zab.runtime;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.Control;
import io.zab.runtime.support.NodeLog;
import io.zab.transport.Endpoint;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Logs changes of the voters and of this node's part in them, and warns of risky ones. Protocol thread. */
final class MembershipLog {
    private final NodeConfig config;
    private final Endpoint endpoint;
    private final Control control;
    private final NodeLog log;
    private Set<PeerId> loggedVoters = Set.of();
    /** The listed peers that this process has seen as voters. */
    private final Set<PeerId> onceVoters = new HashSet<>();

    MembershipLog(NodeConfig config, Endpoint endpoint, Control control, NodeLog log) {
        this.config = config;
        this.endpoint = endpoint;
        this.control = control;
        this.log = log;
    }

    void update(PeerStatus before, PeerStatus status) {
        PeerMembers members = status.members();
        if (status.voter() != before.voter()) {
            log.info(describePart(status));
        }
        // A node that is catching up passes through old configurations, which say nothing about its settings.
        if (config.level() == 1 || !status.ready() || !members.pendingVoters().isEmpty()) {
            return;
        }
        if (!members.voters().equals(loggedVoters)) {
            loggedVoters = members.voters();
            logVoters(members.voters());
        }
    }

    private String describePart(PeerStatus status) {
        if (status.voter()) {
            return "this node is a voting member as of " + status.committed();
        }
        Set<PeerId> pending = status.members().pendingVoters();
        Set<PeerId> newest = pending.isEmpty() ? status.members().voters() : pending;
        if (config.level() > 1 && !newest.contains(config.self())) {
            return "this node is an observer: it serves requests but does not vote";
        }
        return "this node is a learner, because its data directory is not the one registered for this peer. It"
                + " replicates from the leader and serves requests, and becomes a voting member once the leader has"
                + " registered the directory";
    }

    private void logVoters(Set<PeerId> voters) {
        log.info("voters=" + voters);
        boolean votes = voters.contains(config.self());
        if (votes && voters.size() % 2 == 0) {
            log.warn(
                    "the cluster has " + voters.size() + " voters, so it tolerates no more failures than a cluster of "
                            + (voters.size() - 1) + ". Add or remove one voter",
                    null);
        }
        String memory = votes ? config.memory().checkVoters(voters.size(), log::nameSettings) : null;
        if (memory != null) {
            log.warn(memory, null);
        }
        Set<PeerId> listed = config.addresses().keySet();
        voters.stream().filter(listed::contains).forEach(onceVoters::add);
        // A listening node that does not vote is about to be added or stopped, so its list differs on purpose.
        if (!listed.equals(voters) && (votes || !listed.contains(config.self())) && !control.isFollowingEdit(voters)) {
            log.warn(
                    log.nameSettings("peers(...)") + " lists " + listed + ", but the voters are " + voters
                            + advise(listed, voters),
                    null);
        }
    }

    /** A listed peer that was never seen to vote may be about to, or may have been removed before this process started. */
    private String advise(Set<PeerId> listed, Set<PeerId> voters) {
        Set<PeerId> unseen = new TreeSet<>(listed);
        unseen.removeAll(onceVoters);
        if (listed.containsAll(voters) && listed.size() == voters.size() + unseen.size()) {
            return ". If " + unseen
                    + " are meant to vote, add them with a voter change. Otherwise remove them from the list";
        }
        return ". Before the next start, set it to "
                + voters.stream().sorted().map(this::entry).collect(Collectors.joining(","))
                + (unseen.isEmpty() ? "" : ". Keep " + unseen + " only if they are about to become voters");
    }

    /** Leaves a placeholder for a voter that is not listed and whose address has not been announced. */
    private String entry(PeerId voter) {
        PeerAddress listed = config.addresses().get(voter);
        PeerAddress address = listed == null ? endpoint.learnedAddress(voter) : listed;
        return address == null ? voter + "=<host>:<port>" : address.toString();
    }
}
