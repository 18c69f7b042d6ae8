package example.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.zab.Replicated;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.Layouts;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CacheTest {
    private static final Instant LATER = Instant.now().plusSeconds(3600);

    /** The record's methods are ordinary code, so a test can run them on ordinary collections. */
    private final Cache plain = new Cache(
            new HashMap<>(),
            new TreeSet<>(Comparator.comparing(Cache.Timer::due).thenComparing(Cache.Timer::key)));

    static Replicated<Cache> addCache(ZabNodeBuilder builder) {
        var cache = Replicated.of(1, "cache", Cache.class);
        builder.mount(cache.mount());
        return cache;
    }

    @Test
    void replacedEntryOutlivesItsOldTimer() {
        plain.put("colour", "blue", Instant.EPOCH);
        List<Cache.Timer> due = plain.dueAt(Instant.EPOCH);
        plain.put("colour", "red", LATER);

        plain.expire(due.getFirst());

        assertEquals(Optional.of("red"), plain.get("colour"));
    }

    @Test
    void removalAlsoRemovesTheTimer() {
        plain.put("colour", "blue", LATER);

        assertTrue(plain.remove("colour"));

        assertEquals(Set.of(), plain.timers());
        assertFalse(plain.remove("colour"));
    }

    @Test
    void storedTypesStayCompatible() {
        Layouts.assertCompatible(Replicated.of(1, "cache", Cache.class), Path.of("src/test/layouts/cache.txt"));
    }

    @Test
    @ZabCluster(factory = "addCache")
    void entrySurvivesTheLeadersDeath(TestCluster<Replicated<Cache>> cluster) throws Exception {
        int leader = cluster.awaitLeader();
        cluster.get(leader).execute(all -> all.put("colour", "blue", LATER)).get();

        cluster.kill(leader);

        var cache = cluster.get(cluster.awaitLeader());
        assertEquals(Optional.of("blue"), cache.read().get().get("colour"));
    }

    @Test
    @ZabCluster(factory = "addCache")
    void anotherNodeWatchesAWrite(TestCluster<Replicated<Cache>> cluster) throws Exception {
        var changed = new LinkedBlockingQueue<String>();
        cluster.get(2).watch(Cache::entries, (key, _) -> changed.add(key));

        cluster.get(1).execute(all -> all.put("colour", "blue", LATER)).get();

        assertEquals("colour", changed.take());
    }

    @Test
    @ZabCluster(factory = "addCache")
    void expiryRemovesOnlyExpiredEntries(TestCluster<Replicated<Cache>> cluster) throws Exception {
        cluster.get(1).execute(all -> all.put("old", "value", Instant.EPOCH)).get();
        cluster.get(1).execute(all -> all.put("new", "value", LATER)).get();

        CacheNode.removeExpired(cluster.get(2));

        assertEquals(Set.of("new"), cluster.get(3).read().get().entries().keySet());
    }
}
