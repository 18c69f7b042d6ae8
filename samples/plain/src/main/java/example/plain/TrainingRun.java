package example.plain;

import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.transport.netty.Tls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/** Loads the classes for the image's class-data archive. It runs a cluster of its own, and none of the service's work. */
final class TrainingRun {
    private TrainingRun() {}

    /** Takes a new directory and a list of three peers. */
    static void main(String[] args) throws Exception {
        Path directory = Files.createDirectory(Path.of(args[0]));
        Path key = directory.resolve("zab.key");
        Tls.createSharedKey(key);
        List<Zab> nodes = new ArrayList<>();
        try {
            for (String id : List.of("1", "2", "3")) {
                Properties settings = new Properties();
                settings.setProperty("zab.id", id);
                settings.setProperty("zab.peers", args[1]);
                settings.setProperty("zab.data-dir", directory.resolve(id).toString());
                settings.setProperty("zab.tls.shared-key", key.toString());
                settings.setProperty("zab.http.address", "127.0.0.1:0");
                settings.setProperty("zab.http.allow-anonymous", "true");
                nodes.add(Zab.start(settings));
            }
            for (Zab zab : nodes) {
                zab.node().awaitReady(Duration.ofMinutes(2));
                zab.queue("training", Codec.strings()).offer("message").get();
            }
        } finally {
            nodes.forEach(Zab::close);
        }
    }
}
