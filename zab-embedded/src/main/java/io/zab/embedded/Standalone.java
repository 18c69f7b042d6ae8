package io.zab.embedded;

import static io.zab.embedded.internal.ZabLog.LOG;

import io.zab.DataDirectoryException;
import io.zab.Members;
import io.zab.PeerId;
import io.zab.StartException;
import io.zab.VoterMismatchException;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.internal.Startup;
import io.zab.transport.InMemoryNetwork;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/** Starts a node that is a whole cluster and has no network. Applications call {@link Zab#standalone} instead. */
public final class Standalone {
    /** The id of every standalone node. It keeps this id when it grows into a cluster. */
    public static final int ID = 1;

    /** The node waits only for its own disk and state machines, but may have a long log to replay. */
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);

    private static final String ADVICE = "A standalone node needs an empty directory, or one in which node " + ID
            + " is the only voter. Start a member of a cluster with that cluster's zab.peers";

    private Standalone() {}

    /**
     * Sets the id, the peers and the transport, starts the node, and waits until it is ready and its mounts are active or held back.
     * Closing the node releases everything.
     *
     * @param builder has the mounts, and a data directory or, in a test, {@link io.zab.Storage#inMemory()}
     * @throws StartException if the node cannot start, for example because its directory belongs to a cluster of
     *     several voters
     */
    public static ZabNode start(ZabNodeBuilder builder) {
        ZabNode node = open(builder);
        try {
            Startup.await(node, READY_TIMEOUT);
            LOG.info("zab runs standalone: it has no peers, and coordinates nothing with other processes");
            return node;
        } catch (TimeoutException e) {
            node.close();
            throw new StartException("The standalone node did not become ready: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            node.close();
            Thread.currentThread().interrupt();
            throw new StartException("The thread was interrupted while the standalone node started", e);
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    /** Like {@link #start}, but does not wait until the node is ready. */
    public static ZabNode open(ZabNodeBuilder builder) {
        ZabNode node = startWithoutNetwork(builder);
        try {
            requireData(node);
            requireOnlyVoter(node);
            return node;
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private static ZabNode startWithoutNetwork(ZabNodeBuilder builder) {
        // The in-memory network ignores the address, and the data directory does not store it.
        builder.id(ID).peers(ID + "=standalone:1").transport(new InMemoryNetwork().transport(ID));
        try {
            // With fixed voters, the directory of a larger cluster is refused before anything is written to it.
            return builder.fixedVoters().start();
        } catch (VoterMismatchException e) {
            // The node's own advice is about a peer list, which the caller does not have.
            throw new StartException(otherVoters(e.voters()), e);
        }
    }

    /** A node that has quarantined its files would wait for ever for a peer to copy them from. */
    private static void requireData(ZabNode node) {
        String quarantine = node.status().quarantine();
        if (quarantine != null && node.admin().clusterId() == null) {
            throw new DataDirectoryException("The node's files were corrupt or rolled back, and are now in the folder "
                    + quarantine + " of its data directory. A standalone node has no peer to copy the state from."
                    + " Run \"zab salvage\" (Backups.salvageUpTo) on that folder and restore the result, or restore a backup."
                    + " Only to start without that data, use a new directory");
        }
    }

    /** The start itself checks neither a voter change in progress nor a builder with dynamic membership. */
    private static void requireOnlyVoter(ZabNode node) {
        Members members = node.admin().members();
        if (!members.voters().equals(Set.of(PeerId.of(ID)))
                || !members.pendingVoters().isEmpty()) {
            Set<PeerId> voters = members.pendingVoters().isEmpty() ? members.voters() : members.pendingVoters();
            throw new VoterMismatchException(otherVoters(voters), voters);
        }
    }

    private static String otherVoters(Collection<PeerId> voters) {
        return "The data directory belongs to a cluster with the voters " + voters + ". " + ADVICE;
    }
}
