package io.zab.server.cli;

import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Values;
import io.zab.server.program.Command;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The options that define a node's place in the cluster. */
final class MembershipOptions {
    /** The options that say nothing about the node. */
    private static final Set<String> NEUTRAL = Set.of("--json", "--log", "--until-stdin-closes");

    private static final Pattern FOR_CLUSTERS = Pattern.compile(
            "--(id|peers|dynamic|follow-peers|observer|join-only|cluster-id|bootstrap-wait|bind|shared-key|tls-.*|allow-plaintext)");

    @CommandLine.Option(
            names = "--standalone",
            description = "Run one node without peers. This is the default only if no other option is given.")
    private boolean standalone;

    @CommandLine.Option(
            names = "--id",
            paramLabel = "N",
            description = "This node's id. A voter needs it with --peers, which must list it. With zab.peers, the"
                    + " default is the entry that names this host.")
    private @Nullable Integer id;

    @CommandLine.Option(
            names = "--peers",
            paramLabel = "ID=HOST:PORT,...",
            description = "The id and peer address of every voter. A new cluster needs the same list on all nodes.")
    private @Nullable String peers;

    @CommandLine.Option(
            names = "--dynamic",
            description = "Allow observers and voter changes, which is the default. --dynamic=false fixes the voters.")
    boolean dynamic;

    @CommandLine.Option(
            names = "--follow-peers",
            description = "Change the voters once all nodes of an edited --peers have been restarted with it.")
    boolean followPeers;

    @CommandLine.Option(
            names = "--observer",
            description = "Serve all requests without voting. The node chooses its own id and opens no peer port.")
    private boolean observer;

    /** Reports a usage error if the options of a command without other settings are incomplete. */
    void check(Command command, Values values) {
        List<String> given = command.givenOptions();
        // A start script that has lost --peers must fail, or each of its nodes would grant the same lock.
        standalone |= NEUTRAL.containsAll(given);
        if (standalone) {
            for (String option : given) {
                if (FOR_CLUSTERS.matcher(option).matches()) {
                    throw command.misused("--standalone cannot be combined with " + option + "; remove one of them");
                }
            }
            values.set(Key.STANDALONE, "true");
        } else if (peers == null) {
            throw command.misused("--peers is missing; list the voters, or use --standalone for a single node");
        } else if (id == null && !observer) {
            throw command.misused(
                    "--id is missing; give one of the ids in --peers, or use --observer for a node that does not vote");
        }
    }

    /** Returns whether the flags say which cluster this is. Call {@link #check} first. */
    boolean definesCluster() {
        return standalone || peers != null;
    }
}
