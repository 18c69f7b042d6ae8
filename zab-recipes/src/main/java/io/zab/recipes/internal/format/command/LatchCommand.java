package io.zab.recipes.internal.format.command;

import io.zab.Tag;

/** The commands of the latches. */
public sealed interface LatchCommand extends Command {
    @Tag(1)
    record CountDown(String name, int count, String participant) implements LatchCommand {}

    @Tag(2)
    record Delete(String name) implements LatchCommand {}
}
