package io.zab.recipes.sim;

import io.zab.Codec;
import io.zab.Zxid;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.remote.ClientViews;
import io.zab.recipes.internal.remote.RemoteHost;
import io.zab.recipes.internal.state.Clients;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that a client's views equal those of the reference at their zxid, and that no command is applied twice. */
final class ClientChecks {
    private static final int PART = 80;
    private static final Codec<ClientCommand> COMMANDS = Codec.records(ClientCommand.class);

    private final RecipeRun run;

    /** By client, and then by the zxid from which they apply. */
    private final Map<Integer, TreeMap<Long, List<View>>> expected = new TreeMap<>();

    private final Map<Integer, Long> lastCommand = new TreeMap<>();
    private final Map<Integer, Long> lastZxid = new TreeMap<>();

    /** The process of each client, by its id and by its label. */
    private final Map<Integer, Integer> homes = new TreeMap<>();

    ClientChecks(RecipeRun run) {
        this.run = run;
    }

    /** Returns the simulated process of a node or a client. */
    int homeOf(int peer) {
        return homes.getOrDefault(peer, peer);
    }

    void onAttached(SimNode home, RemoteHost client) {
        int id = ClientViews.idOf(client);
        homes.put(Peers.label(id).value(), home.id());
        if (homes.put(id, home.id()) != null) {
            run.count(Activity.CLIENT_MOVES);
        }
        run.note(home.id(), "attaches", "as " + id + " to " + client.health().server());
    }

    /** Returns the entry as the other checks see it: a forwarded record has its client as the proposer. */
    LogEntry afterRecord(LogEntry entry) {
        ClientCommand command = entry.command(PART, COMMANDS);
        if (command instanceof ClientCommand.Attach && entry.result() instanceof Long id) {
            expected.putIfAbsent(id.intValue(), new TreeMap<>());
        }
        expected.forEach((id, history) -> {
            if (run.reference().state().clients().nodeOf(id) != 0) {
                history.put(entry.zxid(), ClientViews.expected(run.reference().node, id));
            }
        });
        if (!(command instanceof ClientCommand.Forward forward)
                || entry.result().equals(Clients.DETACHED)) {
            return entry;
        }
        if (forward.number() != ClientCommand.UNORDERED) {
            Long before = lastCommand.put(forward.client(), forward.number());
            run.check(before == null || before < forward.number(), "CommandsInOrder", "%s follows %s", forward, before);
        }
        return new LogEntry(entry.zxid(), forward.client(), forward.record(), entry.result());
    }

    void checkViews(SimNode home, RemoteHost client) {
        int id = ClientViews.idOf(client);
        long zxid = client.engine().process().views().zxid();
        List<View> installed = ClientViews.installed(client);
        List<View> wanted = expected.get(id).get(zxid);
        run.check(
                wanted != null
                        && zxid == lastZxid.merge(id, zxid, Math::max)
                        && ClientViews.areEqual(installed, wanted),
                "SameViews",
                "the client in %s has %s at %s instead of %s",
                home,
                installed,
                new Zxid(zxid),
                wanted);
    }
}
