package io.zab.testkit.internal.exhaustive;

import io.zab.message.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Numbers all distinct messages and all distinct link queues. Queue 0 is empty. */
final class Messages {
    private final List<Message> messages = new ArrayList<>();
    private final Map<Message, Integer> numbers = new HashMap<>();

    private final List<int[]> queues = new ArrayList<>(List.of(new int[0]));
    /** Maps a queue and a message to the queue with that message appended. */
    private final LongIntMap appended = new LongIntMap();

    int number(Message message) {
        Integer known = numbers.putIfAbsent(message, messages.size());
        if (known == null) {
            messages.add(message);
            return messages.size() - 1;
        }
        return known;
    }

    Message of(int number) {
        return messages.get(number);
    }

    /** Returns the messages of a queue, in order of arrival. */
    int[] content(int queue) {
        return queues.get(queue);
    }

    int add(int queue, int message) {
        int known = appended.putIfAbsent((long) queue << 32 | message, queues.size());
        if (known >= 0) {
            return known;
        }
        int[] before = queues.get(queue);
        int[] content = java.util.Arrays.copyOf(before, before.length + 1);
        content[before.length] = message;
        queues.add(content);
        return queues.size() - 1;
    }

    int remove(int queue, int place) {
        int[] content = queues.get(queue);
        int left = 0;
        for (int i = 0; i < content.length; i++) {
            left = i == place ? left : add(left, content[i]);
        }
        return left;
    }

    /** Returns the index of the first urgent message, which may overtake those before it, or -1. */
    int firstUrgent(int queue) {
        int[] content = queues.get(queue);
        for (int i = 0; i < content.length; i++) {
            if (messages.get(content[i]) instanceof Message.Urgent) {
                return i;
            }
        }
        return -1;
    }
}
