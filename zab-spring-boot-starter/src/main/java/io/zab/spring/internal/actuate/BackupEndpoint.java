package io.zab.spring.internal.actuate;

import io.zab.ZabNode;
import io.zab.embedded.internal.admin.ClusterOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/** Writes backups into a configured directory. No part of the path comes from the request. */
@WebEndpoint(id = "zabbackup", defaultAccess = Access.NONE)
public final class BackupEndpoint {
    /** The property that names the directory. */
    public static final String DIRECTORY = "management.endpoint.zabbackup.directory";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private final ZabNode node;
    private final @Nullable Path directory;

    /** Creates the endpoint, which rejects all requests if {@code directory} is null. */
    public BackupEndpoint(ZabNode node, @Nullable Path directory) {
        this.node = node;
        this.directory = directory;
    }

    /** Writes a backup, and returns its file and zxid. */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> backup(SecurityContext security, @Nullable Duration timeout) {
        return Responses.await(timeout, deadline -> write(security, deadline));
    }

    private CompletableFuture<Map<String, Object>> write(SecurityContext security, Duration deadline) {
        if (directory == null) {
            return CompletableFuture.failedFuture(
                    new IOException(DIRECTORY + " is missing. Set it to the directory for backups"));
        }
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(new IOException(DIRECTORY + " cannot be created: " + e, e));
        }
        // Several requests and several nodes may write to the directory within one second.
        String unique = UUID.randomUUID().toString().substring(0, 8);
        Path file = directory.toAbsolutePath().resolve("zab-" + TIME.format(Instant.now()) + "-" + unique + ".backup");
        return new ClusterOperations(node, Responses.actor(security))
                .backup(file, deadline)
                .thenApply(zxid -> Map.of("file", file.toString(), "zxid", zxid.toString()));
    }
}
