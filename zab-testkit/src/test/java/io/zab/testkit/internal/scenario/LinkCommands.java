package io.zab.testkit.internal.scenario;

import io.zab.Role;
import io.zab.message.Message;
import io.zab.testkit.internal.sim.Say;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The scenario commands for messages and links. */
final class LinkCommands {
    private final ScenarioEnvironment world;

    LinkCommands(ScenarioEnvironment world) {
        this.world = world;
    }

    /**
     * Delivers the messages in flight from one peer to another: all, a given number, or through the first with a given
     * name or last zxid.
     */
    void deliver(CommandArguments words) {
        ScenarioPeer to = world.actor(words.number(2));
        int from = words.number(0);
        long left = words.option("next", Long.MAX_VALUE);
        String through = words.count() > 4 && words.at(3).equals("through") ? words.at(4) : null;
        Deque<Message> messages = to.incoming.get(from);
        while (messages != null && !messages.isEmpty() && left > 0) {
            Message message = messages.remove();
            left -= isBackground(message) ? 0 : 1;
            world.deliver(to, from, message);
            if (isEnd(message, through)) {
                return;
            }
        }
        if (through != null || left > 0 && left < 1_000_000) {
            throw new IllegalStateException("no matching message is in flight: " + words);
        }
    }

    /** Delivers messages in both directions and syncs both disks, until a message with the given name has arrived. */
    void exchange(CommandArguments words) {
        ScenarioPeer a = world.actor(words.number(0));
        ScenarioPeer b = world.actor(words.number(1));
        boolean moved = true;
        while (moved) {
            moved = false;
            for (ScenarioPeer to : List.of(a, b)) {
                int from = to == a ? b.id : a.id;
                Deque<Message> messages = to.incoming.get(from);
                while (messages != null && !messages.isEmpty()) {
                    Message message = messages.remove();
                    world.deliver(to, from, message);
                    boolean leadersAck = message instanceof Message.Ack ack
                            && ack.durable().epoch() == ack.epoch()
                            && world.model().peer(from).role() == Role.LEADING;
                    if (!leadersAck && isEnd(message, words.at(3))) {
                        return;
                    }
                    moved = true;
                }
                world.sync(to);
            }
        }
        throw new IllegalStateException("there was no " + words.at(3) + " between " + a.id + " and " + b.id);
    }

    private static boolean isBackground(Message message) {
        return message instanceof Message.Notify
                || message instanceof Message.LinkPing
                || message instanceof Message.Heartbeat
                || message instanceof Message.HeartbeatAck;
    }

    private static boolean isEnd(Message message, @Nullable String through) {
        boolean records = message instanceof Message.Records in
                && in.batch() != null
                && in.batch().last().toString().equals(through);
        return records || (Say.message(message) + " ").startsWith(through + " ");
    }

    /** Delivers the urgent messages, in order, ahead of all others. */
    void overtake(CommandArguments words) {
        ScenarioPeer to = world.actor(words.number(2));
        int from = words.number(0);
        Deque<Message> messages = to.incoming.get(from);
        if (messages == null) {
            return;
        }
        Deque<Message> urgent = new ArrayDeque<>();
        messages.removeIf(message -> message instanceof Message.Urgent && urgent.add(message));
        urgent.forEach(message -> world.deliver(to, from, message));
    }

    void cut(CommandArguments words) {
        boolean oneWay = words.at(1).equals("->");
        ScenarioPeer a = world.actor(words.number(0));
        ScenarioPeer b = world.actor(words.number(oneWay ? 2 : 1));
        if (oneWay) {
            b.blockedFrom.add(a.id);
        } else {
            a.cutFrom.add(b.id);
            b.cutFrom.add(a.id);
            world.unlink(a, b);
        }
    }

    void heal() {
        for (ScenarioPeer actor : world.actors.values()) {
            actor.blockedFrom.clear();
            actor.cutFrom.clear();
        }
        world.linkAll();
    }
}
