package io.zab.examples.compatibility;

import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Setting;
import io.zab.recipes.config.Watcher;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A hold, a setting and a watch that {@link EmbeddedNode} keeps for as long as it runs as a client. */
final class Subscriptions implements Watcher {
    private final Zab zab;
    private final Hold hold;
    private final Setting<String> step;
    private final List<String> watched = new CopyOnWriteArrayList<>();

    Subscriptions(Zab zab, String lock) {
        this.zab = zab;
        hold = zab.lock(lock).acquire().join();
        step = zab.config().setting("step", Codec.strings(), "none");
        zab.config().watch("steps/", this);
    }

    /** Changes the setting, and creates a watched key. A repeated call creates no further key. */
    boolean publish(String name) {
        zab.config().as(Codec.strings()).put("step", name).join();
        if (zab.config().get("steps/" + name).join().isEmpty()) {
            zab.config().put("steps/" + name, new byte[0]).join();
        }
        return true;
    }

    String describe() {
        return "holds " + hold.isValid() + ", setting " + step.get() + ", watched " + watched;
    }

    @Override
    public void onReset(List<Entry> entries) {
        watched.clear();
        entries.forEach(entry -> watched.add(entry.key()));
    }

    @Override
    public void onChanges(List<Change> changes) {
        changes.forEach(change -> watched.add(change.key()));
    }
}
