/** Coordination recipes on a zab cluster. Start with {@link io.zab.recipes.Coordination}. */
@SuppressWarnings("module") // The starter is built later.
module io.zab.recipes {
    requires transitive io.zab;
    requires org.slf4j;
    requires static org.jspecify;

    exports io.zab.recipes;
    exports io.zab.recipes.barrier;
    exports io.zab.recipes.config;
    exports io.zab.recipes.counter;
    exports io.zab.recipes.election;
    exports io.zab.recipes.job;
    exports io.zab.recipes.latch;
    exports io.zab.recipes.lock;
    exports io.zab.recipes.queue;
    exports io.zab.recipes.work;
    exports io.zab.recipes.internal to
            io.zab.embedded,
            io.zab.micrometer,
            io.zab.spring;
    exports io.zab.recipes.internal.remote to
            io.zab.embedded,
            io.zab.spring;
    exports io.zab.recipes.internal.client to
            io.zab.embedded,
            io.zab.micrometer,
            io.zab.spring;
    exports io.zab.recipes.internal.console to
            io.zab.micrometer,
            io.zab.embedded,
            io.zab.spring;
    exports io.zab.recipes.internal.queue to
            io.zab.spring;
    exports io.zab.recipes.internal.state to
            io.zab.spring;

    // Codec.records reads these packages' commands and rows by reflection.
    opens io.zab.recipes.internal.barrier to
            io.zab;
    opens io.zab.recipes.internal.config to
            io.zab;
    opens io.zab.recipes.internal.counter to
            io.zab;
    opens io.zab.recipes.internal.job to
            io.zab;
    opens io.zab.recipes.internal.latch to
            io.zab;
    opens io.zab.recipes.internal.lock to
            io.zab;
    opens io.zab.recipes.internal.queue to
            io.zab;
    opens io.zab.recipes.internal.remote to
            io.zab;
    opens io.zab.recipes.internal.state to
            io.zab;
    opens io.zab.recipes.internal.view to
            io.zab;
    opens io.zab.recipes.internal.work to
            io.zab;
}
