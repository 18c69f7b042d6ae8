package io.zab.examples.typed;

import io.zab.Tag;

/** The commands of {@link Stock}. */
sealed interface Command {
    @Tag(1)
    record Add(String item, int count) implements Command {}

    @Tag(2)
    record Take(String item, int count) implements Command {}

    @Tag(value = 3, since = 2) // added in version 2 of the mount
    record Discard(String item) implements Command {}
}
