package io.zab.http.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.embedded.Zab;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.http.RawClient.Reply;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class BackupRouteTest {
    private final List<Path> directories = new ArrayList<>();
    private final Set<Path> full = ConcurrentHashMap.newKeySet();
    private Zab zab;
    private HttpServer server;

    /** Its snapshot fails like a write to a full disk, if the backup's file is in one of the full directories. */
    private final class Failing implements TypedStateMachine<Long, Long> {
        @Override
        public Long apply(Long command, Transaction transaction) {
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {
                for (Path directory : full) {
                    try (Stream<Path> files = Files.list(directory)) {
                        if (files.findAny().isPresent()) {
                            throw new IOException("No space left on device");
                        }
                    }
                }
            };
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        Properties settings = new Properties();
        settings.put("zab.standalone", "true");
        settings.put("zab.data-dir", root.resolve("data").toString());
        Mount<Long, Long, Failing> mount = Mount.of(1, "failing", 1, Codec.longs(), new Failing());
        zab = Zab.start(settings, builder -> builder.mount(mount));
        mount.propose(1L).get();
        directories.add(Files.createDirectory(root.resolve("first")));
        directories.add(Files.createDirectory(root.resolve("second")));
        server = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        server.serve(BackupRoute.of(zab.node(), directories));
    }

    @AfterEach
    void close() {
        zab.close();
        server.close();
    }

    private Reply backup() throws IOException {
        try (RawClient client = new RawClient(server.address().getPort())) {
            return client.ask("POST /backup?timeout=50000");
        }
    }

    @Test
    void backupArrivesIfOnlyTheSecondDirectoryCanHoldIt() throws IOException {
        full.add(directories.getFirst());

        assertThat(backup().status()).isEqualTo(200);
        assertThat(directories.getFirst()).isEmptyDirectory();
    }

    @Test
    void errorNamesEachDirectoryAndTheNextBackupMayStart() throws IOException {
        full.addAll(directories);

        Reply refusal = backup();

        assertThat(refusal.status()).isEqualTo(500);
        assertThat(refusal.body()).contains("first", "second", "No space left on device");
        assertThat(directories).allSatisfy(directory -> assertThat(directory).isEmptyDirectory());
        full.clear();
        assertThat(backup().status()).isEqualTo(200);
    }
}
