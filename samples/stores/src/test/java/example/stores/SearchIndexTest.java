package example.stores;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.stores.SearchIndex.Command;
import example.stores.SearchIndex.Put;
import io.zab.Backups;
import io.zab.DatabaseFiles;
import io.zab.Mount;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.KeywordField;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.FSDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class SearchIndexTest {
    static Mount<Command, Boolean, SearchIndex> addIndex(ZabNodeBuilder builder) {
        var index = SearchIndex.newMount();
        builder.mount(index);
        return index;
    }

    @Test
    @ZabCluster(factory = "addIndex")
    void indexSurvivesACrashAndARestore(TestCluster<Mount<Command, Boolean, SearchIndex>> cluster) throws Exception {
        cluster.get(1).propose(new Put("a", "red apples")).get();
        cluster.get(2).propose(new Put("a", "green apples")).get();
        assertFalse(cluster.get(3).propose(new Put("b".repeat(40_000), "pears")).get());

        cluster.assertStateSurvivesCrash();
        cluster.assertStateSurvivesRestore();
        cluster.assertReplicasAgree();
    }

    @Test
    @ZabCluster(factory = "addIndex")
    void existingIndexIsSearchedOnEveryNode(
            TestCluster<Mount<Command, Boolean, SearchIndex>> cluster, @TempDir Path root) throws Exception {
        OldIndex.main(root.resolve("old").toString());
        Backups.create(SearchIndex.newMount(), DatabaseFiles.ofClosed(root.resolve("old")), root.resolve("backup"));
        cluster.restore(root.resolve("backup"));
        cluster.get(2).propose(new Put("old1", "replaced")).get();
        cluster.addObserver();

        for (int id : cluster.ids()) {
            var index = cluster.get(id);
            assertEquals(
                    List.of("old7"), index.query(state -> state.search("7")).get());
            assertEquals(List.of(), index.query(state -> state.search("1")).get());
        }
        cluster.assertReplicasAgree();
    }

    @Test
    void indexWithOtherFieldTypesIsRefusedBeforeItsFirstWrite(@TempDir Path folder) throws Exception {
        try (var directory = FSDirectory.open(folder);
                var writer = new IndexWriter(directory, new IndexWriterConfig())) {
            writer.addDocument(List.of(new KeywordField("id", "a", Field.Store.YES)));
        }

        assertThrows(IllegalArgumentException.class, () -> new SearchIndex().open(folder));
    }

    @Test
    void contentsShowTextInTheWrongDocumentButNotTheOrderOfWrites(@TempDir Path root) throws Exception {
        String right = contents(root.resolve("1"), new Put("a", "red"), new Put("b", "green"));

        assertNotEquals(right, contents(root.resolve("2"), new Put("a", "green"), new Put("b", "red")));
        assertEquals(
                right, contents(root.resolve("3"), new Put("a", "old"), new Put("b", "green"), new Put("a", "red")));
    }

    private static String contents(Path folder, Put... puts) throws Exception {
        var index = new SearchIndex();
        index.open(folder);
        try {
            List.of(puts).forEach(put -> index.apply(put, null));
            index.commit(new byte[1]);
            var bytes = new ByteArrayOutputStream();
            index.replicaContents().writeTo(new DataOutputStream(bytes));
            return HexFormat.of().formatHex(bytes.toByteArray());
        } finally {
            index.close();
        }
    }
}
