package io.zab.recipes.internal.format.command;

import io.zab.Tag;

/** The commands of the counters. */
public sealed interface CounterCommand extends Command {
    String name();

    @Tag(1)
    record Add(String name, long delta) implements CounterCommand {}

    @Tag(2)
    record CompareAndSet(String name, long expected, long value) implements CounterCommand {}
}
