package io.zab.recipes.internal.node;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.internal.state.RecipeParts;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Warns if a name that this node uses in its namespace is also in use without one. That happens when a service gains a
 * namespace and leaves its messages or keys behind. It cannot be refused, because the name may be another service's.
 */
final class ShadowedNames implements StateListener {
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int NAMES_MAX = 1000;

    private final RecipeProcess process;
    private final RecipeParts parts;
    /** The first names that the application has used, and whether each has been reported. */
    private final Map<String, Boolean> reported = new ConcurrentHashMap<>();

    private boolean scheduled;

    ShadowedNames(RecipeProcess process, RecipeParts parts) {
        this.process = process;
        this.parts = parts;
        process.observe(this);
    }

    /** Watches the name if the namespace is this node's own. Any thread. */
    void watch(Namespace namespace, String local) {
        if (!namespace.name().isEmpty()
                && namespace.name().equals(process.application().namespace())
                && reported.size() < NAMES_MAX
                && Checks.name("name", local) == null
                && !reported.containsKey(local)) {
            process.runLocked(() -> {
                reported.putIfAbsent(local, false);
                afterRecord();
            });
        }
    }

    @Override
    public void afterRecord() {
        if (!scheduled && !reported.isEmpty()) {
            scheduled = true;
            process.scheduler().after(CHECK_NANOS, this::check);
        }
    }

    @Override
    public void afterRestore() {
        afterRecord();
    }

    private boolean isInUse(String name) {
        return parts.state().isInUse(name)
                || parts.jobs().job(name) != null
                || parts.config().current(name).present();
    }

    private void check() {
        scheduled = false;
        reported.forEach((name, done) -> {
            if (!done && isInUse(name)) {
                reported.put(name, true);
                LOG.warn(
                        "This node uses {} in the namespace {}, and that name is also in use without a namespace. The two"
                                + " share no holds, messages, runs or values. If this service has just gained its"
                                + " namespace, stop its older instances and move their data with inNamespace(\"\")",
                        Checks.quote(name),
                        Checks.quote(process.application().namespace()));
            }
        });
    }
}
