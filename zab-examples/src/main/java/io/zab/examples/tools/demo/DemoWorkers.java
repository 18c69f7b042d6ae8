package io.zab.examples.tools.demo;

import io.zab.server.client.NodeClient.Answer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Keeps a worker on every running node, and gives the group its items. One thread calls {@link #step}. */
final class DemoWorkers {
    static final String GROUP = "shards";

    private static final String PATH = "/work/" + GROUP;
    private static final int ITEMS_PER_NODE = 2;

    private final List<NodeProcess> nodes;
    private final int founders;
    private final RecipeRequests requests;
    private final Predicate<NodeProcess> available;
    private final Map<Integer, String> workers = new HashMap<>();
    private int added;

    DemoWorkers(List<NodeProcess> nodes, RecipeRequests requests, Predicate<NodeProcess> available) {
        this(nodes, nodes.size(), requests, available);
    }

    /**
     * Creates the workers of a cluster that may grow.
     *
     * @param founders how many of the nodes run from the start
     * @param available selects the nodes to call; a paused node would delay each step by a timeout
     */
    DemoWorkers(List<NodeProcess> nodes, int founders, RecipeRequests requests, Predicate<NodeProcess> available) {
        this.founders = founders;
        this.available = available;
        this.nodes = nodes;
        this.requests = requests;
    }

    int items() {
        return ITEMS_PER_NODE * founders;
    }

    void step() throws InterruptedException {
        for (NodeProcess node : nodes) {
            if (available.test(node)) {
                renewOrJoin(node);
            }
        }
        // The items are added after the workers, so that they start out balanced.
        if (nodes.stream().filter(available).allMatch(node -> workers.containsKey(node.id()))) {
            for (NodeProcess node : nodes) {
                addItemsThrough(node);
            }
        }
    }

    /** Adds the missing items until a request fails. Adding an item twice has no effect. */
    private void addItemsThrough(NodeProcess node) throws InterruptedException {
        while (added < items()
                && available.test(node)
                && requests.send(node, "PUT", PATH + "/items/shard-" + (added + 1))
                                .status()
                        == 200) {
            added++;
        }
    }

    private void renewOrJoin(NodeProcess node) throws InterruptedException {
        String worker = workers.get(node.id());
        if (worker == null
                || requests.send(node, "PUT", PATH + "/workers/" + worker).status() == 410) {
            Answer joined = requests.send(node, "POST", PATH + "/workers?ttl=60000");
            if (joined.json().get("worker") instanceof String id) {
                workers.put(node.id(), id);
            }
        }
    }
}
