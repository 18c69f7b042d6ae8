package io.zab.server.cli;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.StoredTransaction;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.http.internal.json.Json;
import io.zab.message.Batch;
import io.zab.message.LogRecord;
import io.zab.message.RecordKind;
import io.zab.server.program.Terminal;
import io.zab.storage.LogListing;
import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prints the transactions of a stopped node's log, one per line, while it reads them. */
final class TransactionList {
    private static final int PAGE_ROWS = 200;
    private static final int PAGE_PAYLOAD_BYTES = 64 * 1024;

    private final Terminal terminal;
    private final boolean json;
    private final Zxid from;
    private final Zxid to;
    private final int previewBytes;
    private final Table table;
    private final List<Map<String, @Nullable Object>> page = new ArrayList<>();

    TransactionList(Terminal terminal, boolean json, Zxid from, Zxid to, int previewBytes) {
        this.terminal = terminal;
        this.json = json;
        this.from = from;
        this.to = to;
        this.previewBytes = previewBytes;
        this.table = new Table(terminal, "zxid", "time", "proposer", "mount", "bytes", "payload");
    }

    void print(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new DataDirectoryException(directory + " is not a directory");
        }
        List<String> notes;
        try (FileDisk disk = FileDisk.readOnly(directory)) {
            lock(disk);
            notes = LogListing.read(disk, from, to, this::addBatch);
        } finally {
            flush();
        }
        notes.forEach(terminal.err()::println);
    }

    private static void lock(FileDisk disk) throws IOException {
        try {
            disk.lock("a listing");
        } catch (DataDirectoryException e) {
            throw new DataDirectoryException("Only a stopped node's log can be listed. " + e.getMessage(), e);
        }
    }

    /** Returns false once the output has no reader, as after {@code head}. */
    private boolean addBatch(Batch batch) {
        Instant time = Instant.ofEpochMilli(batch.leaderTimeMillis());
        batch.forEach(record -> {
            if (record.kind() == RecordKind.TRANSACTION
                    && !record.zxid().isBefore(from)
                    && !record.zxid().isAfter(to)) {
                add(record, time);
            }
        });
        return !terminal.out().checkError();
    }

    private void add(LogRecord record, Instant time) {
        ByteBuffer payload = record.payload().slice();
        Transaction start = new Transaction(
                record.zxid(),
                PeerId.of(record.peer()),
                time,
                payload.slice(0, Math.min(previewBytes, payload.limit())));
        page.add(Json.object(
                "zxid", record.zxid(),
                "time", time.toString(),
                "proposer", record.peer(),
                "mount", record.mount(),
                "bytes", payload.limit(),
                "payload", new StoredTransaction(record.mount(), start).payloadText()));
        if (page.size() >= PAGE_ROWS || (long) page.size() * previewBytes >= PAGE_PAYLOAD_BYTES) {
            flush();
        }
    }

    private void flush() {
        if (json) {
            page.forEach(row -> terminal.out().println(Json.write(row)));
        } else if (!page.isEmpty()) {
            table.print(page);
        }
        page.clear();
    }
}
