package io.zab.recipes.internal.node.console;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.state.queue.MessageTables;
import io.zab.recipes.queue.QueueStats;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A queue in this node's state.
 *
 * @param oldest the Unix milliseconds since which a message has been ready the longest; 0 if none has a known time
 * @param full whether it is at one of its own bounds
 */
public record Backlog(String queue, QueueStats stats, long oldest, boolean full) {
    /** Lists all queues. It searches the messages outside the monitor. */
    public static List<Backlog> of(Coordination zab) {
        return RecipeNode.find(zab).map(Backlog::read).orElse(List.of());
    }

    static List<Backlog> read(RecipeNode node) {
        List<Backlog> queues = new ArrayList<>();
        MessageTables tables = node.process().callLocked(() -> {
            node.parts()
                    .queues()
                    .forEachQueue((name, stats) -> queues.add(
                            new Backlog(name, stats, 0, node.queueWarnings().isFull(name))));
            return MessageTables.of(node.parts().queues());
        });
        Map<String, Long> oldest = readySince(tables, queues);
        return queues.stream()
                .map(each -> new Backlog(each.queue, each.stats, oldest.getOrDefault(each.queue, 0L), each.full))
                .toList();
    }

    /** Searches in the order of the offers, so a message that has been ready since its offer ends its queue's search. */
    private static Map<String, Long> readySince(MessageTables tables, List<Backlog> queues) {
        Set<String> wanted = new HashSet<>();
        queues.stream().filter(each -> each.stats.ready() > 0).forEach(each -> wanted.add(each.queue));
        Map<String, Long> oldest = new HashMap<>();
        for (var rows = tables.messages().iterator(); !wanted.isEmpty() && rows.hasNext(); ) {
            var row = rows.next();
            String queue = row.value().queue();
            if (wanted.contains(queue) && tables.reported(row.value()).status() == Message.Status.READY) {
                long changed = tables.changeTime(row.key());
                long since = changed != 0 ? changed : tables.offerTime(row.key());
                if (since != 0) {
                    oldest.merge(queue, since, Math::min);
                }
                if (since != 0 && changed == 0) {
                    wanted.remove(queue);
                }
            }
        }
        return oldest;
    }

    public long messages() {
        return (long) stats.ready() + stats.delayed() + stats.leased() + stats.dead();
    }
}
