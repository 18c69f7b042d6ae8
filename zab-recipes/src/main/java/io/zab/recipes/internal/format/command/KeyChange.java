package io.zab.recipes.internal.format.command;

import io.zab.Tag;

/** The commands that change a message by the key of its offer. Each returns whether the message was waiting. */
public sealed interface KeyChange extends Command {
    String queue();

    String key();

    @Tag(1)
    record Cancel(String queue, String key) implements KeyChange {}

    @Tag(2)
    record Delay(String queue, String key, long delayNanos) implements KeyChange {}

    /** @param time in Unix milliseconds */
    @Tag(3)
    record DeliverAt(String queue, String key, long time) implements KeyChange {}
}
