package io.zab.server.admin;

import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.embedded.internal.admin.ClusterOperations;
import io.zab.server.http.Request;
import io.zab.server.http.Response;
import io.zab.server.http.Route;
import io.zab.server.http.RouteTable;
import io.zab.server.http.Routes;
import io.zab.storage.disk.NewFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code POST /backup}: streams a backup to the client. The node writes it to a temporary file of its own choice first,
 * so that a slow client does not keep a view of the state in memory. One backup runs at a time.
 */
public final class BackupRoute implements RouteTable {
    public static final String PATH = "/backup";

    private static final Logger LOG = LoggerFactory.getLogger(BackupRoute.class);
    private static final int PART_BYTES = 256 * 1024;

    private final ZabNode node;
    private final Path temporaryDirectory;
    private final AtomicBoolean busy = new AtomicBoolean();

    private BackupRoute(ZabNode node, Path temporaryDirectory) {
        this.node = node;
        this.temporaryDirectory = temporaryDirectory;
    }

    public static Routes of(ZabNode node, Path temporaryDirectory) {
        NewFile.deleteAbandoned(temporaryDirectory, System.currentTimeMillis());
        return new BackupRoute(node, temporaryDirectory);
    }

    @Override
    public List<Route> table() {
        return List.of(Route.admin(PATH, List.of("timeout"), this::backup));
    }

    private CompletableFuture<Response> backup(Request request, Executor threads) {
        Duration timeout;
        try {
            timeout = request.timeout();
        } catch (IllegalArgumentException e) {
            return refuse(400, String.valueOf(e.getMessage()));
        }
        if (!busy.compareAndSet(false, true)) {
            return refuse(503, "This node is sending another backup. Retry when it is done, or use another node");
        }
        // A node whose data directory was deleted may hold the last copy of the state.
        Path directory = Files.isDirectory(temporaryDirectory)
                ? temporaryDirectory
                : Path.of(System.getProperty("java.io.tmpdir"));
        Path file = directory.resolve("zab-backup-" + UUID.randomUUID());
        return new ClusterOperations(node, request.actor())
                .backup(file, timeout)
                .thenApplyAsync(zxid -> stream(file, zxid), threads)
                .exceptionally(thrown -> {
                    delete(file);
                    busy.set(false);
                    return Response.failure(thrown, false);
                });
    }

    private static CompletableFuture<Response> refuse(int status, String error) {
        return CompletableFuture.completedFuture(Response.error(status, error));
    }

    private Response stream(Path file, Zxid zxid) {
        try {
            return new Response(
                    200,
                    "application/octet-stream",
                    Map.of("ETag", "\"" + zxid + "\"", "Cache-Control", "no-store"),
                    new Download(Files.size(file), Files.newInputStream(file, StandardOpenOption.DELETE_ON_CLOSE)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete {}", file, e);
        }
    }

    /** The file as a body. Its length is given as unknown, because the server would reserve that much memory. */
    private final class Download implements Response.Body, Iterator<byte[]> {
        private final InputStream in;
        private final AtomicBoolean closed = new AtomicBoolean();
        private long left;

        Download(long bytes, InputStream in) {
            this.left = bytes;
            this.in = in;
        }

        @Override
        public long length() {
            return 0;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            in.transferTo(out);
        }

        @Override
        public Iterator<byte[]> parts() {
            return this;
        }

        @Override
        public boolean hasNext() {
            return left > 0;
        }

        @Override
        public byte[] next() {
            try {
                byte[] part = in.readNBytes(PART_BYTES);
                left = part.length == 0 ? 0 : left - part.length;
                if (left == 0) {
                    // The client's next request may arrive before this exchange has ended.
                    release();
                }
                return part;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void release() {
            if (closed.compareAndSet(false, true)) {
                try {
                    in.close();
                } catch (IOException e) {
                    LOG.warn("cannot close a temporary backup", e);
                }
                busy.set(false);
            }
        }
    }
}
