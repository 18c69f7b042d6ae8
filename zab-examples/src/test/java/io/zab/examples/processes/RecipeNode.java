package io.zab.examples.processes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.examples.processes.Event.Kind;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watcher;
import io.zab.server.kv.Condition;
import io.zab.server.kv.KvCommand;
import io.zab.server.kv.KvEntry;
import io.zab.server.kv.KvStore;
import io.zab.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;

/**
 * The node program of these tests: the example's key-value store and the recipes, on Netty and a data directory.
 *
 * <p>Its arguments are {@code key=value} settings. It reads numbered commands from standard input, writes
 * {@link Event}s to standard output, and closes the node at the end of its input.
 */
final class RecipeNode {
    static final String HOST = "127.0.0.1";
    static final String CLUSTER = "processes";
    static final String MEMBERS = "members/";

    private final Map<String, String> settings;
    private final KvStore store = new KvStore();
    private final Map<Integer, Relay> relays = new HashMap<>();
    private final Members members = new Members();
    private final Coordination zab;
    private final ZabNode node;
    private final HoldWorkload holds;
    private final QueueWorkload messages;

    public static void main(String[] arguments) throws IOException {
        System.setOut(System.err); // Standard output is reserved for events.
        Map<String, String> settings = new HashMap<>();
        for (String argument : arguments) {
            String[] pair = argument.split("=", 2);
            settings.put(pair[0], pair[1]);
        }
        new RecipeNode(settings).serve();
    }

    private RecipeNode(Map<String, String> settings) throws IOException {
        this.settings = settings;
        zab = Coordination.create(CoordinationOptions.defaults()
                .lease(millis("lease"))
                .releaseOnDisconnect(Boolean.parseBoolean(settings.get("fastRelease"))));
        Duration timeout = millis("followerTimeout");
        node = ZabNode.builder()
                .cluster(CLUSTER)
                .id(number("id"))
                .peers(settings.get("peers"))
                .fixedVoters() // Otherwise the nodes learn each other's own addresses, and bypass the relays.
                .dataDir(Path.of(settings.get("data")))
                .transport(NettyTransport.plaintext())
                .timeouts(new Timeouts(
                        timeout.dividedBy(10), timeout, timeout.multipliedBy(9).dividedBy(10)))
                .proposeTimeout(timeout.multipliedBy(2))
                .payloadBytesMax(KvCommand.PAYLOAD_BYTES_MAX)
                .snapshotEvery(number("snapshotEvery"), 1 << 20)
                .stateMachine(store)
                .mount(zab.mount())
                .start();
        for (int peer = 1; peer <= ProcessCluster.SIZE; peer++) {
            if (settings.containsKey("relay" + peer)) {
                relays.put(peer, new Relay(number("relay" + peer), number("port")));
            }
        }
        holds = new HoldWorkload(zab);
        messages = new QueueWorkload(zab, settings.get("name"));
    }

    private int number(String setting) {
        return Integer.parseInt(settings.get(setting));
    }

    private Duration millis(String setting) {
        return Duration.ofMillis(number(setting));
    }

    private void serve() throws IOException {
        Event.emit(Kind.STARTED);
        Background.repeat("status", 50, this::reportStatus);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            List<String> words = List.of(line.split(" "));
            if (words.get(0).equals("value")) {
                holds.onRegisterValue(words.get(1), Long.parseLong(words.get(2)));
            } else {
                Background.run("command", () -> reply(words.get(0), words.subList(1, words.size())));
            }
        }
        node.close();
    }

    private void reportStatus() {
        NodeStatus status = node.status();
        if (status.failure() != null || status.quarantine() != null) {
            Event.emit(Kind.ERROR, status);
        }
        int leader = status.ready() && status.voter() && status.leader() != null
                ? status.leader().value()
                : 0;
        Event.emit(Kind.STATUS, leader, status.lastZxid().value(), members.keys());
    }

    private void reply(String number, List<String> command) throws Exception {
        try {
            Event.emit(Kind.REPLY, number, "ok", execute(command));
        } catch (ExecutionException e) {
            Event.emit(Kind.REPLY, number, "failed", e.getCause());
        }
    }

    private Object execute(List<String> command) throws Exception {
        String argument = command.size() > 1 ? command.get(1) : "";
        switch (command.get(0)) {
            case "begin" -> {
                holds.begin();
                messages.begin();
                var _ = zab.config().register(MEMBERS + settings.get("name"), new byte[0]);
                var _ = zab.config().watch(MEMBERS, members);
            }
            case "busy" -> {
                holds.setBusy(Boolean.parseBoolean(argument));
                messages.setBusy(Boolean.parseBoolean(argument));
            }
            case "release" -> holds.release(Long.parseLong(argument));
            case "keep-message" -> messages.keepNext();
            case "ack-kept" -> messages.acknowledgeKept();
            case "queue-size" -> {
                return messages.size();
            }
            case "cut-from" -> relays.get(Integer.parseInt(argument)).cut(true, false);
            case "cut-to" -> relays.get(Integer.parseInt(argument)).cut(false, true);
            case "heal" -> relays.values().forEach(relay -> relay.cut(false, false));
            case "transfer" ->
                node.transferLeadership(PeerId.of(Integer.parseInt(argument))).get();
            case "lock" -> {
                try (Hold hold = zab.lock(argument).acquire().get()) {
                    return hold.token();
                }
            }
            case "count" -> {
                return zab.counter(argument).addAndGet(1).get();
            }
            case "put" ->
                node.propose(new KvCommand.Put(argument, argument.getBytes(UTF_8), new Condition.Always()).encode())
                        .get();
            case "get" -> {
                KvEntry entry = node.read(() -> store.state().get(argument)).get();
                return entry == null ? "absent" : new String(entry.value(), UTF_8);
            }
            default -> throw new IllegalArgumentException("Unknown command " + command);
        }
        return "done";
    }

    /** The registered keys, as a watch reports them. */
    private static final class Members implements Watcher {
        private final Set<String> keys = new TreeSet<>();

        @Override
        public synchronized void onReset(List<Entry> entries) {
            keys.clear();
            entries.forEach(entry -> keys.add(entry.key()));
        }

        @Override
        public synchronized void onChanges(List<Change> changes) {
            for (Change change : changes) {
                if (change.after().isPresent()) {
                    keys.add(change.key());
                } else {
                    keys.remove(change.key());
                }
            }
        }

        synchronized String keys() {
            return String.join(" ", keys);
        }
    }
}
