package example.cache;

import io.zab.Tag;

sealed interface Command {
    @Tag(1)
    record Put(String key, String value, int seconds) implements Command {}

    @Tag(2)
    record Remove(String key) implements Command {}

    @Tag(3)
    record RemoveExpired() implements Command {}
}
