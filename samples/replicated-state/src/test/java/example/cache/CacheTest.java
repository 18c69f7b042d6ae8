package example.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.testkit.Layouts;
import io.zab.testkit.Simulation;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CacheTest {
    static Mount<Command, Boolean, Cache> addCache(ZabNodeBuilder builder) {
        var cache = Mount.of(1, "cache", 1, Codec.records(Command.class), new Cache());
        builder.mount(cache);
        return cache;
    }

    @Test
    @ZabCluster(factory = "addCache")
    void entrySurvivesTheLeadersDeath(TestCluster<Mount<Command, Boolean, Cache>> cluster) throws Exception {
        int leader = cluster.awaitLeader();
        cluster.get(leader).propose(new Command.Put("colour", "blue", 60)).get();

        cluster.kill(leader);

        var cache = cluster.get(cluster.awaitLeader());
        assertEquals(
                Optional.of("blue"), cache.read(state -> state.get("colour")).get());
        cluster.assertReplicasAgree();
        cluster.assertStateSurvivesRestore();
    }

    @Test
    void layoutsStayCompatible() {
        Layouts.assertCompatible(Codec.records(Command.class), Path.of("src/test/layouts/commands.txt"));
        Layouts.assertCompatible(Cache.STATE, Path.of("src/test/layouts/snapshot.txt"));
    }

    @Test
    void replicasAgreeUnderFaults() {
        Simulation.typed(Codec.records(Command.class), Cache::new)
                .commands(random -> switch (random.nextInt(4)) {
                    case 0 -> new Command.Remove("key" + random.nextInt(5));
                    case 1 -> new Command.RemoveExpired();
                    default -> new Command.Put("key" + random.nextInt(5), "value" + random.nextInt(), 60);
                })
                .build()
                .run(20); // seeds 1 to 20
    }

    @Test
    @ZabCluster(factory = "addCache")
    void anotherNodeSeesAWrite(TestCluster<Mount<Command, Boolean, Cache>> cluster) throws Exception {
        var here = cluster.get(1);
        var there = cluster.get(2);

        Zxid written = here.proposeWithZxid(new Command.Put("colour", "blue", 60))
                .get()
                .zxid();
        Optional<String> colour =
                there.readAtLeast(written, state -> state.get("colour")).get();

        assertEquals(Optional.of("blue"), colour);
        ChangeFeed feed = there.readLocal(state -> state.changes).get();
        assertEquals(new ChangeFeed.Change("colour", Optional.of("blue")), feed.take());
    }

    @Test
    @ZabCluster(factory = "addCache")
    void expiryRemovesOnlyExpiredEntries(TestCluster<Mount<Command, Boolean, Cache>> cluster) throws Exception {
        var cache = cluster.get(cluster.awaitLeader());
        cache.propose(new Command.Put("old", "value", 0)).get();
        cache.propose(new Command.Put("new", "value", 3600)).get();

        try (ExpiryTask task = new ExpiryTask(cache)) {
            task.onLeading(1);
            cluster.await(() -> cache.read(state -> state.get("old")).get().isEmpty());
        }

        assertEquals(Optional.of("value"), cache.read(state -> state.get("new")).get());
    }

    static Transaction at(Instant time) {
        return new Transaction(Zxid.of(1, 1), new PeerId(1), time, ByteBuffer.allocate(0));
    }

    @Test
    void entryExpiresByTheLeadersTime() {
        Cache cache = new Cache();
        cache.apply(new Command.Put("colour", "blue", 60), at(Instant.EPOCH));

        cache.apply(new Command.RemoveExpired(), at(Instant.EPOCH.plusSeconds(60)));
        assertEquals(Optional.of("blue"), cache.get("colour"));

        cache.apply(new Command.RemoveExpired(), at(Instant.EPOCH.plusSeconds(61)));
        assertEquals(Optional.empty(), cache.get("colour"));
    }
}
