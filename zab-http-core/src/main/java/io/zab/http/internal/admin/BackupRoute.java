package io.zab.http.internal.admin;

import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.embedded.internal.admin.ClusterOperations;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.RouteTable;
import io.zab.http.internal.http.Routes;
import io.zab.recipes.internal.node.console.Audit;
import io.zab.storage.disk.NewFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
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
    private final List<Path> directories;
    private final AtomicBoolean busy = new AtomicBoolean();

    private BackupRoute(ZabNode node, List<Path> directories) {
        this.node = node;
        this.directories = directories;
    }

    /** Returns a route that writes its temporary file into the first of the directories that can hold it. */
    public static Routes of(ZabNode node, List<Path> directories) {
        directories.forEach(directory -> NewFile.deleteAbandoned(directory, System.currentTimeMillis()));
        return new BackupRoute(node, List.copyOf(directories));
    }

    public static Routes of(ZabNode node, Path directory) {
        return of(node, List.of(directory));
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
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        // The choice of a directory touches disks.
        return CompletableFuture.supplyAsync(this::candidates, threads)
                .thenCompose(candidates ->
                        stage(new ClusterOperations(node, request.actor()), candidates, deadlineNanos, "", threads))
                .exceptionally(thrown -> Response.failure(thrown, false))
                .thenApply(response -> {
                    if (!(response.body() instanceof Download)) {
                        busy.set(false);
                    }
                    return response;
                });
    }

    /** A node whose data directory was deleted may hold the last copy of the state. A low disk need not be tried first. */
    private List<Path> candidates() {
        List<Path> existing = new ArrayList<>(directories);
        existing.removeIf(directory -> !Files.isDirectory(directory));
        if (node.status().diskLow()) {
            existing.sort(
                    Comparator.comparingLong(directory -> -directory.toFile().getUsableSpace()));
        }
        return existing.isEmpty() ? directories : existing;
    }

    /** Only the attempt shows whether a directory is writable, and has room for the backup beside the reserve. */
    private CompletableFuture<Response> stage(
            ClusterOperations operations,
            List<Path> candidates,
            long deadlineNanos,
            String earlierErrors,
            Executor threads) {
        Path file = candidates.getFirst().resolve("zab-backup-" + UUID.randomUUID());
        List<Path> others = candidates.subList(1, candidates.size());
        long leftMillis = Math.max(1, Math.ceilDiv(deadlineNanos - System.nanoTime(), 1_000_000));
        return operations
                .backup(file, Duration.ofMillis(leftMillis))
                .thenApplyAsync(zxid -> stream(file, zxid), threads)
                .exceptionallyComposeAsync(
                        thrown -> {
                            delete(file);
                            if (!isFromDisk(thrown)) {
                                return CompletableFuture.failedFuture(thrown);
                            }
                            String errors = earlierErrors + Audit.cause(thrown).getMessage();
                            return others.isEmpty()
                                    ? refuse(500, errors)
                                    : stage(operations, others, deadlineNanos, errors + ". ", threads);
                        },
                        threads);
    }

    private static boolean isFromDisk(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause).anyMatch(IOException.class::isInstance);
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
