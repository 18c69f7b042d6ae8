package io.zab.examples.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What producers and consumers reported about each message. Not thread-safe. */
final class MessageLedger {
    private static final class Message {
        final List<Long> deliveredTokens = new ArrayList<>();
        final List<Long> ackedTokens = new ArrayList<>();
        /** By token, the acknowledgements without a result: in flight, failed, or sent by a killed process. */
        final Map<Long, Integer> openAcks = new HashMap<>();

        boolean accepted;

        /** Only an acknowledgement of the last delivery can have removed the message. */
        boolean isSettled() {
            long last = deliveredTokens.stream().max(Long::compare).orElse(0L);
            return !ackedTokens.isEmpty() || openAcks.getOrDefault(last, 0) > 0;
        }
    }

    private final Map<String, Message> messages = new HashMap<>();

    void record(Event event) {
        Message message = messages.computeIfAbsent(event.word(0), _ -> new Message());
        switch (event.kind()) {
            case OFFERED -> message.accepted = true;
            case DELIVERED -> message.deliveredTokens.add(event.number(1));
            case ACKING -> message.openAcks.merge(event.number(1), 1, Integer::sum);
            case ACKED -> {
                message.openAcks.merge(event.number(1), -1, Integer::sum);
                if (Boolean.parseBoolean(event.word(2))) {
                    message.ackedTokens.add(event.number(1));
                }
            }
            default -> throw new IllegalArgumentException("Not an event of the queue: " + event);
        }
    }

    /** Returns whether the message was acknowledged, or may have been. */
    boolean isSettled(String message) {
        return messages.get(message).isSettled();
    }

    /** Returns the accepted messages that were certainly not acknowledged. They are lost if the queue is empty. */
    List<String> unsettled() {
        return messages.keySet().stream()
                .filter(name -> messages.get(name).accepted && !isSettled(name))
                .toList();
    }

    /** Checks that no message was acknowledged twice or delivered after its acknowledgement. */
    void check() {
        messages.forEach((name, message) -> {
            assertThat(message.ackedTokens)
                    .as("successful acknowledgements of %s", name)
                    .hasSizeLessThan(2);
            assertThat(message.deliveredTokens).as("deliveries of %s", name).doesNotHaveDuplicates();
            for (long acked : message.ackedTokens) {
                assertThat(message.deliveredTokens)
                        .as("deliveries of %s, acknowledged with token %d", name, acked)
                        .allMatch(token -> token <= acked);
            }
        });
    }

    @Override
    public String toString() {
        long again = messages.values().stream()
                .filter(message -> message.deliveredTokens.size() > 1)
                .count();
        return messages.size() + " messages, " + again + " redelivered, "
                + unsettled().size() + " unsettled";
    }
}
