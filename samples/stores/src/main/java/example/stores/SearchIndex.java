package example.stores;

import io.zab.Codec;
import io.zab.DatabaseFiles;
import io.zab.Mount;
import io.zab.QueryView;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.TypedOnDiskStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.StringField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.FieldInfos;
import org.apache.lucene.index.IndexCommit;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.KeepOnlyLastCommitDeletionPolicy;
import org.apache.lucene.index.MultiBits;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.SnapshotDeletionPolicy;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.SearcherManager;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOUtils;

/**
 * A Lucene index whose text is not stored, so only its files can be copied. Lucene's commit always fsyncs, so only {@code sync}
 * calls it. The monitor keeps it from storing half of a {@code commit}.
 */
final class SearchIndex implements TypedOnDiskStateMachine<SearchIndex.Command, Boolean> {
    sealed interface Command {} // lets a later release add commands

    @Tag(1)
    record Put(String id, String text) implements Command {}

    private final List<Put> pending = new ArrayList<>();
    private Path folder;
    private SnapshotDeletionPolicy pins;
    private IndexWriter writer;
    private SearcherManager searchers;
    private long checksum;

    static Mount<Command, Boolean, SearchIndex> newMount() {
        return Mount.of(1, "search", 1, Codec.records(Command.class), new SearchIndex());
    }

    static List<Field> document(Put put) {
        return List.of(
                new StringField("id", put.id(), Field.Store.YES), new TextField("text", put.text(), Field.Store.NO));
    }

    @Override
    public byte[] open(Path folder) throws IOException {
        this.folder = folder;
        pins = new SnapshotDeletionPolicy(new KeepOnlyLastCommitDeletionPolicy());
        var config = new IndexWriterConfig()
                .setIndexDeletionPolicy(pins)
                .setCommitOnClose(false)
                .setMaxFullFlushMergeWaitMillis(0);
        Directory directory = FSDirectory.open(folder);
        try {
            checkFieldTypes(directory);
            writer = new IndexWriter(directory, config);
            searchers = new SearcherManager(writer, null);
        } catch (IOException | RuntimeException e) {
            IOUtils.closeWhileHandlingException(writer, directory);
            throw e;
        }
        Map<String, String> data = new HashMap<>();
        writer.getLiveCommitData().forEach(entry -> data.put(entry.getKey(), entry.getValue()));
        checksum = Long.parseLong(data.getOrDefault("zab.checksum", "0"));
        return data.containsKey("zab.bookmark") ? HexFormat.of().parseHex(data.get("zab.bookmark")) : null;
    }

    /** Throws if an existing index has other field types than {@link #document}. Its first write would stop every node. */
    private static void checkFieldTypes(Directory directory) throws IOException {
        try (var trial = new IndexWriter(directory, new IndexWriterConfig().setCommitOnClose(false))) {
            trial.addDocument(document(new Put("", "")));
        }
    }

    @Override
    public Boolean apply(Command command, Transaction transaction) {
        return switch (command) {
            case Put put -> put(put);
        };
    }

    private boolean put(Put put) {
        if (new BytesRef(put.id()).length > IndexWriter.MAX_TERM_LENGTH) {
            return false; // Lucene would throw in commit, which would stop every node
        }
        pending.add(put);
        checksum = 31 * checksum + Objects.hash(put.id(), put.text());
        return true;
    }

    @Override
    public synchronized void commit(byte[] bookmark) throws IOException {
        try {
            for (Put put : pending) {
                writer.updateDocument(new Term("id", put.id()), document(put));
            }
            pending.clear();
            var data = Map.of("zab.bookmark", HexFormat.of().formatHex(bookmark), "zab.checksum", "" + checksum);
            writer.setLiveCommitData(data.entrySet());
        } catch (Throwable t) {
            writer.rollback(); // a waiting sync must not store documents without their bookmark
            throw t;
        }
    }

    @Override
    public synchronized void sync() throws IOException {
        writer.commit();
    }

    @Override
    public void close() throws IOException {
        pending.clear();
        IOUtils.close(searchers, writer, writer.getDirectory());
    }

    @Override
    public Snapshot snapshot() {
        return DatabaseFiles.snapshot(folder, target -> {
            sync();
            IndexCommit commit = pins.snapshot();
            try {
                Files.createDirectory(target);
                for (String name : commit.getFileNames()) {
                    Files.createLink(target.resolve(name), folder.resolve(name));
                }
            } finally {
                pins.release(commit); // or Lucene keeps its files
            }
            return DatabaseFiles.Copy.DONE;
        });
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        DatabaseFiles.restore(this, folder, in);
    }

    @Override
    public StateDigest replicaDigest() {
        long copy = checksum;
        return StateDigest.of(1, out -> out.writeLong(copy));
    }

    /** Writes which live documents have each term. Document numbers and deleted documents depend on each node's merges. */
    @Override
    public Snapshot replicaContents() {
        IndexSearcher view = acquire();
        return out -> {
            try {
                long[] ids = hashIds(view.getIndexReader());
                for (String field : new TreeSet<>(FieldInfos.getIndexedFields(view.getIndexReader()))) {
                    writeTerms(view, field, ids, out);
                }
            } finally {
                searchers.release(view);
            }
        };
    }

    /** Returns a hash of the id for each document number, or 0 for a deleted document. */
    private static long[] hashIds(IndexReader reader) throws IOException {
        long[] hashes = new long[reader.maxDoc()];
        var live = MultiBits.getLiveDocs(reader);
        var stored = reader.storedFields();
        for (int doc = 0; doc < hashes.length; doc++) {
            if (live == null || live.get(doc)) {
                byte[] id = String.valueOf(stored.document(doc).get("id")).getBytes(StandardCharsets.UTF_8);
                hashes[doc] = UUID.nameUUIDFromBytes(id).getMostSignificantBits();
            }
        }
        return hashes;
    }

    private static void writeTerms(IndexSearcher view, String field, long[] ids, DataOutputStream out)
            throws IOException {
        Terms all = MultiTerms.getTerms(view.getIndexReader(), field);
        TermsEnum terms = all == null ? TermsEnum.EMPTY : all.iterator();
        for (BytesRef term = terms.next(); term != null; term = terms.next()) {
            long sum = 0;
            PostingsEnum documents = terms.postings(null);
            while (documents.nextDoc() != PostingsEnum.NO_MORE_DOCS) {
                // A mere count would miss a word that is in the wrong document.
                sum += ids[documents.docID()] * documents.freq();
            }
            if (sum != 0) {
                out.writeUTF(field);
                out.write(term.bytes, term.offset, term.length);
                out.writeLong(sum);
            }
        }
    }

    /** Finds the ids of the ten best documents with a word in lower case. */
    QueryView<List<String>> search(String word) {
        IndexSearcher view = acquire();
        return new QueryView<>() {
            @Override
            public List<String> run(BooleanSupplier cancelled) throws IOException {
                var searcher = new IndexSearcher(view.getIndexReader()); // the timeout must not be shared
                searcher.setTimeout(cancelled::getAsBoolean);
                List<String> ids = new ArrayList<>();
                for (ScoreDoc hit : searcher.search(new TermQuery(new Term("text", word)), 10).scoreDocs) {
                    ids.add(searcher.storedFields().document(hit.doc).get("id"));
                }
                return ids;
            }

            @Override
            public void release() throws IOException {
                searchers.release(view);
            }
        };
    }

    private IndexSearcher acquire() {
        try {
            searchers.maybeRefreshBlocking();
            return searchers.acquire();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
