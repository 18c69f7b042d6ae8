package io.zab.benchmarks.clients;

import io.zab.benchmarks.cluster.ClientAccess;
import io.zab.benchmarks.load.Waits;
import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.job.Schedule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/** A client of zab with the default lease, and the token of its namespace. */
final class ZabTenant implements Tenant {
    private static final String PREFIX = "keys/";

    private final Zab zab;

    ZabTenant(int port, String namespace) {
        zab = ClientAccess.connect(port, namespace, "");
    }

    @Override
    public Grant acquire(String lock) throws Exception {
        Hold hold = Waits.get(zab.lock(lock).acquire());
        return new Grant() {
            @Override
            public boolean isKept() throws Exception {
                return hold.isValid()
                        && Waits.get(zab.lock(lock).tryAcquire(Duration.ZERO)).isEmpty();
            }

            @Override
            public void release() throws Exception {
                Waits.get(hold.release());
            }
        };
    }

    @Override
    public void runEverySecond(LongConsumer task) {
        zab.job("tick", Schedule.every(Duration.ofSeconds(1)))
                .run(run -> task.accept(run.scheduledTime().getEpochSecond()));
    }

    @Override
    public void joinJobs(int count) throws Exception {
        for (int job = 0; job < count; job++) {
            zab.job("job-" + job, Schedule.every(Duration.ofHours(1))).run(_ -> {});
        }
        // The call waits for this client's runner to join.
        if (Waits.get(zab.jobControl("job-" + (count - 1)).status()).isEmpty()) {
            throw new IllegalStateException("The servers do not know the jobs");
        }
    }

    @Override
    public void createKeys(byte[] value) throws Exception {
        Waits.get(CompletableFuture.allOf(
                IntStream.range(0, KEYS).mapToObj(key -> put(key, value)).toArray(CompletableFuture<?>[]::new)));
    }

    @Override
    public CompletableFuture<?> put(int key, byte[] value) {
        return zab.config().put(PREFIX + key, value);
    }

    @Override
    public void listKeys() throws Exception {
        Waits.get(zab.config().list(PREFIX, "", KEYS));
    }

    @Override
    public void watchKeys(Runnable onChange) throws Exception {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        zab.config().watch(PREFIX, new Watcher() {
            @Override
            public void onReset(List<Entry> entries) {
                started.complete(true);
            }

            @Override
            public void onChanges(List<Change> changes) {
                changes.forEach(_ -> onChange.run());
            }
        });
        Waits.get(started);
    }
}
