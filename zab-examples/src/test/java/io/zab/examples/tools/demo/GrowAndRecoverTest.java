package io.zab.examples.tools.demo;

import static io.zab.examples.tools.demo.ClusterUnderLoad.DEADLINE;
import static io.zab.server.cli.CommandRun.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.http.internal.json.JsonReader;
import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a cluster of processes through growth, shrinking, the loss of its majority and a restore, using the command
 * line. A client writes through every node, including an observer.
 */
@Tag("long")
@Timeout(600)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGTERM")
class GrowAndRecoverTest {
    /** The test's numbers for the two observers, and thus for their writers. The nodes draw other ids. */
    private static final int OLD_OBSERVER = 9;

    private static final int NEW_OBSERVER = 10;

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(2 * NEW_OBSERVER);
    private final Map<Integer, NodeProcess> nodes = new HashMap<>();
    private final SortedSet<Integer> voters = new TreeSet<>();
    private final List<Long> tokens = new ArrayList<>();

    /** The acknowledged writes that the survivor had stored, or had acknowledged to its own client. */
    private final Map<String, Zxid> surviving = new HashMap<>();

    GrowAndRecoverTest() throws IOException {}

    @Test
    void plannedChangesFailNoWriteAndARestoreKeepsTheSurvivorsWrites() throws Exception {
        int survivor;
        Zxid highest;
        try (ClusterUnderLoad old = new ClusterUnderLoad()) {
            growAndShrink(old);
            old.assertNoRequestFailed();
            survivor = loseMajority(old);
            highest = Collections.max(old.ledger.acknowledged().values());
        }

        salvageAndRestore(survivor, 6);

        try (ClusterUnderLoad restored = new ClusterUnderLoad()) {
            voters.clear();
            voters.add(6);
            restored.add(voter("new", 6, List.of(6, 7, 8)));
            Map<String, NodeState.Entry> inherited = inherit(restored);
            restored.add(observer("new", NEW_OBSERVER, List.of(6, 7, 8)));
            grow(restored, "new", 7, 8);
            takeToken(restored, NEW_OBSERVER);
            restored.stopAndVerify();

            Map<String, Zxid> later = new HashMap<>(restored.ledger.acknowledged());
            later.keySet().removeAll(inherited.keySet());
            assertThat(Collections.min(later.values())).isGreaterThan(highest);
        }
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    private void growAndShrink(ClusterUnderLoad cluster) throws Exception {
        voters.add(1);
        cluster.add(voter("old", 1, List.of(1)));
        // The observer knows only the founder, so it must learn the other addresses before the founder leaves.
        cluster.add(observer("old", OLD_OBSERVER, List.of(1)));
        cluster.awaitReadyAndLoad();
        takeToken(cluster, OLD_OBSERVER);
        grow(cluster, "old", 2, 3);
        takeToken(cluster, 3);
        grow(cluster, "old", 4, 5);
        takeToken(cluster, 5);
        remove(cluster, cluster.leader().id());
        takeToken(cluster, OLD_OBSERVER);
        remove(cluster, follower(cluster));
        takeToken(cluster, OLD_OBSERVER);
    }

    private void grow(ClusterUnderLoad cluster, String name, int first, int second) throws Exception {
        voters.addAll(List.of(first, second));
        cluster.add(voter(name, first, List.copyOf(voters)));
        cluster.add(voter(name, second, List.copyOf(voters)));
        cluster.awaitReadyAndLoad();
        change(cluster.servers(), "--add", first + "," + second);
        cluster.awaitProgress();
    }

    private void remove(ClusterUnderLoad cluster, int id) throws Exception {
        voters.remove(id);
        change(cluster.servers(), "--remove", "" + id);
        // The removed node still serves its client.
        cluster.awaitProgress();
        cluster.retire(nodes.get(id));
        cluster.awaitReadyAndLoad();
    }

    /** No process of this test restarts, so no peer list can be outdated at a next start. */
    private void change(String servers, String option, String ids) throws Exception {
        assertThat(json("members", option, ids, "--settings-updated", "--server", servers))
                .containsEntry("voters", voters.stream().map(Long::valueOf).toList());
    }

    private int follower(ClusterUnderLoad cluster) throws Exception {
        int leader = cluster.leader().id();
        return voters.stream().filter(id -> id != leader).findFirst().orElseThrow();
    }

    /** Destroys the leader and a follower while writes are in flight, stops the rest, and returns the last voter. */
    private int loseMajority(ClusterUnderLoad cluster) throws Exception {
        assertThat(voters).hasSize(3);
        int survivor = follower(cluster);
        voters.remove(survivor);
        Map<String, Zxid> planned = Map.copyOf(cluster.ledger.acknowledged());
        cluster.awaitProgress();
        for (int id : voters) {
            nodes.get(id).kill();
        }
        for (int id : voters) {
            Folders.delete(data(id));
            assertThat(data(id)).doesNotExist();
        }
        Zxid stored = Zxid.parse((String) cluster.status(nodes.get(survivor)).get("durableZxid"));
        nodes.get(survivor).close();
        nodes.get(OLD_OBSERVER).close();
        cluster.stopWriters();

        String ownClient = String.format("writer-%02d-", survivor);
        cluster.ledger.acknowledged().forEach((key, zxid) -> {
            if (key.startsWith(ownClient) || zxid.compareTo(stored) <= 0 || planned.containsKey(key)) {
                surviving.put(key, zxid);
            }
        });
        return survivor;
    }

    private void salvageAndRestore(int survivor, int id) throws Exception {
        Path file = directory.resolve("salvaged");
        expect(0, "verify", "--data", data(survivor));
        Object zxid = json("salvage", "--data", data(survivor), "--out", file).get("zxid");
        json("restore", "--from", file, "--data", data(id), "--name", "new", "--id", id, "--accept-loss-after", zxid);
    }

    /** Checks the restored state, and makes the ledger require it of every node at the end. */
    private Map<String, NodeState.Entry> inherit(ClusterUnderLoad restored) throws Exception {
        NodeProcess node = restored.leader();
        assertThat(restored.client
                        .get(node.http(), "/dump?timeout=60000", DEADLINE)
                        .status())
                .isEqualTo(200);
        Map<String, NodeState.Entry> entries =
                NodeState.of(node, restored.client).entries();
        assertThat(surviving)
                .isNotEmpty()
                .allSatisfy(
                        (key, zxid) -> assertThat(entries.get(key)).as(key).isEqualTo(new NodeState.Entry(zxid, key)));
        entries.forEach((key, entry) -> restored.ledger.acknowledged(key, entry.zxid()));
        return entries;
    }

    private void takeToken(ClusterUnderLoad cluster, int id) throws Exception {
        NodeClient.Answer held = send(cluster, id, "POST", "/locks/fence?ttl=60000&timeout=60000");
        tokens.add((Long) held.json().get("token"));
        send(cluster, id, "DELETE", "/locks/fence/" + held.json().get("request") + "?timeout=60000");
    }

    private NodeClient.Answer send(ClusterUnderLoad cluster, int id, String method, String path) throws Exception {
        NodeClient.Answer answer = cluster.client.send(nodes.get(id).http(), method, path, new byte[0], DEADLINE);
        assertThat(answer.status()).as(answer::text).isEqualTo(200);
        return answer;
    }

    private static Map<String, Object> json(Object... arguments) throws Exception {
        Object[] all = Stream.concat(Stream.of(arguments), Stream.of("--json")).toArray();
        return JsonReader.parseObject(expect(0, all).out());
    }

    private NodeProcess voter(String name, int id, List<Integer> listed) {
        return node(name, id, listed, "--dynamic", "--id", "" + id);
    }

    private NodeProcess observer(String name, int number, List<Integer> listed) {
        return node(name, number, listed, "--observer");
    }

    private NodeProcess node(String name, int id, List<Integer> listed, String... role) {
        String peers = listed.stream()
                .map(peer -> peer + "=127.0.0.1:" + ports.get(peer - 1))
                .collect(Collectors.joining(","));
        NodeProcess node = new NodeProcess(id, peers, data(id).getParent(), ports.get(NEW_OBSERVER + id - 1));
        // The long lease keeps a starved node from losing the lock in takeToken.
        node.joinWith(Stream.concat(Stream.of(role), Stream.of("--peers", peers, "--name", name, "--lease", "60000"))
                .toList());
        nodes.put(id, node);
        return node;
    }

    private Path data(int id) {
        return directory.resolve("node-" + id).resolve("data");
    }
}
