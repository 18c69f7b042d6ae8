package io.zab.recipes.internal.remote;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.process.Views;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;

/**
 * Keeps a client subscribed to the keys of its settings. A setting cannot be closed, so its subscription ends after the
 * garbage collector has freed it. The caller holds the monitor.
 */
final class SettingSubscriptions {
    private final Views views;
    private final ReferenceQueue<Object> freed = new ReferenceQueue<>();

    SettingSubscriptions(Views views) {
        this.views = views;
    }

    void add(String key, Object setting) {
        Subscriber added = new Subscriber(key, setting);
        for (Reference<?> next = freed.poll(); next != null; next = freed.poll()) {
            Subscriber ended = (Subscriber) next;
            views.unfollow(ended.query, ended);
        }
        views.follow(added.query, added);
    }

    private final class Subscriber extends WeakReference<Object> implements Runnable {
        final Query.Versions query;

        Subscriber(String key, Object setting) {
            super(setting, freed);
            this.query = new Query.Versions(key, Limits.KEY_VERSIONS);
        }

        /** A setting reads the latest answer when it needs it. */
        @Override
        public void run() {}
    }
}
