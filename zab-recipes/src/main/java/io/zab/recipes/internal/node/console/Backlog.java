package io.zab.recipes.internal.node.console;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.state.queue.MessageTables;
import io.zab.recipes.queue.QueueStats;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A queue in this node's state.
 *
 * @param oldest the Unix milliseconds at which its oldest ready message was offered; 0 if none has a known time
 */
public record Backlog(String queue, QueueStats stats, long oldest) {
    /** Lists all queues. It searches the messages outside the monitor. */
    public static List<Backlog> of(Coordination zab) {
        return RecipeNode.find(zab).map(Backlog::read).orElse(List.of());
    }

    static List<Backlog> read(RecipeNode node) {
        Map<String, QueueStats> queues = new HashMap<>();
        MessageTables tables = node.process().callLocked(() -> {
            node.parts().queues().forEachQueue(queues::put);
            return MessageTables.of(node.parts().queues());
        });
        long wanted =
                queues.values().stream().filter(stats -> stats.ready() > 0).count();
        Map<String, Long> oldest = new HashMap<>();
        var firstTimed = tables.offerTimes().first();
        var rows = tables.messages()
                .from(firstTimed == null ? Long.MAX_VALUE : firstTimed.key())
                .iterator();
        while (oldest.size() < wanted && rows.hasNext()) {
            var row = rows.next();
            if (row.value().status() == Message.Status.READY) {
                oldest.computeIfAbsent(row.value().queue(), queue -> tables.offerTime(row.key()));
            }
        }
        return queues.entrySet().stream()
                .map(queue -> new Backlog(queue.getKey(), queue.getValue(), oldest.getOrDefault(queue.getKey(), 0L)))
                .toList();
    }

    public long messages() {
        return (long) stats.ready() + stats.delayed() + stats.leased() + stats.dead();
    }
}
