package example.cache;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Hands changes to one consumer. It keeps each key's latest value, so apply never waits for it. */
final class ChangeFeed {
    /** The value is empty if the key was removed. */
    record Change(String key, Optional<String> value) {}

    private final Map<String, Optional<String>> pending = new LinkedHashMap<>();

    synchronized void publish(String key, Optional<String> value) {
        pending.put(key, value);
        notifyAll();
    }

    synchronized Change take() throws InterruptedException {
        while (pending.isEmpty()) {
            wait();
        }
        String key = pending.keySet().iterator().next();
        return new Change(key, pending.remove(key));
    }
}
