package example.stores;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.FSDirectory;

/** Writes an index as a service without zab would, into the folder that the argument names. */
public final class OldIndex {
    private OldIndex() {}

    public static void main(String... args) throws IOException {
        try (var directory = FSDirectory.open(Path.of(args[0]));
                var writer = new IndexWriter(directory, new IndexWriterConfig())) {
            for (int i = 0; i < 1000; i++) {
                writer.addDocument(SearchIndex.document(new SearchIndex.Put("old" + i, "page " + i)));
            }
        }
    }
}
