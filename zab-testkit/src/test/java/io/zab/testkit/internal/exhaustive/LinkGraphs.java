package io.zab.testkit.internal.exhaustive;

import java.util.ArrayList;
import java.util.List;

/**
 * The result of checking leader election on every connectivity graph of one size.
 *
 * @param graphs the number of graphs checked
 * @param able the number of graphs in which some peer is connected both ways to a quorum
 * @param objections one line for each graph that failed
 */
public record LinkGraphs(int graphs, int able, List<String> objections) {
    /** Checks all graphs of {@code size} peers with only two-way links. */
    public static LinkGraphs twoWay(int size) {
        return of(size, LinkGraph.twoWay(size));
    }

    /** Checks all graphs of {@code size} peers, including those with one-way links. */
    public static LinkGraphs oneWay(int size) {
        return of(size, LinkGraph.oneWay(size));
    }

    private static LinkGraphs of(int size, List<LinkGraph> graphs) {
        PathBuilder bootstrapped =
                new PathBuilder(new TransitionSystem(size)).allUp().settle();
        List<String> problems = new ArrayList<>();
        int able = 0;
        for (LinkGraph graph : graphs) {
            able += graph.anyReachesQuorum() ? 1 : 0;
            String problem = ElectionCheck.check(graph, bootstrapped);
            if (!problem.isEmpty()) {
                problems.add(graph + ": " + problem);
            }
        }
        return new LinkGraphs(graphs.size(), able, List.copyOf(problems));
    }
}
