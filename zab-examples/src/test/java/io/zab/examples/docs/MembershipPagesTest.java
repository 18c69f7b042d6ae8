package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Members;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.embedded.Zab;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java examples in docs/operate/scale-out.md, and the voter changes in docs/reference/operator-port.md. */
@Timeout(240)
@Tag("integration")
class MembershipPagesTest {
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    private interface Change {
        Members on(Zab zab) throws Exception;
    }

    private final List<Zab> nodes = new ArrayList<>();

    @Test
    void observerKeepsServingWhileTheVotersChange(@TempDir Path root) throws Exception {
        List<Integer> ports = FreePorts.find(4);
        Tls.createSharedKey(root.resolve("zab.key"));
        try {
            startVoter(1, peers(ports, 1), root.resolve("1"));
            Zab zab = startObserver(peers(ports, 1), root.resolve("observer"));
            ZabNode observer = zab.node();
            observer.awaitMountsActive(DEADLINE);
            zab.counter("ids").addAndGet(40).get();

            startVoter(2, peers(ports, 3), root.resolve("2"));
            startVoter(3, peers(ports, 3), root.resolve("3"));
            assertThat(onAnyNode(MembershipPagesTest::grow).voters())
                    .extracting(PeerId::value)
                    .containsExactly(1, 2, 3);

            startVoter(4, peers(ports, 4), root.resolve("4")).node().awaitReady(DEADLINE);
            assertThat(onAnyNode(MembershipPagesTest::replace).voters())
                    .extracting(PeerId::value)
                    .containsExactly(2, 3, 4);
            // The counter has only the default deadline, which a change of leader could use up.
            observer.readBarrier(DEADLINE).get();
            assertThat(zab.counter("ids").addAndGet(2).get()).isEqualTo(42);
        } finally {
            nodes.forEach(Zab::close);
        }
    }

    private static String peers(List<Integer> ports, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> id + "=127.0.0.1:" + ports.get(id - 1))
                .collect(Collectors.joining(","));
    }

    /** Repeats the request as the page advises, because the leader may change meanwhile. */
    private Members onAnyNode(Change change) throws Exception {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            nodes.get(0).node().readBarrier(DEADLINE).get();
            List<Throwable> failures = new ArrayList<>();
            for (Zab node : nodes) {
                try {
                    return change.on(node);
                } catch (ExecutionException e) {
                    failures.add(e.getCause());
                }
            }
            assertThat(deadline - System.nanoTime())
                    .as("time left after %s", failures)
                    .isPositive();
        }
    }

    private Zab startVoter(int id, String peers, Path directory) {
        Properties settings = new Properties();
        settings.setProperty("zab.id", String.valueOf(id));
        settings.setProperty("zab.data-dir", directory.toString());
        settings.setProperty("zab.cluster", "main");
        return start(settings, peers, directory);
    }

    private Zab startObserver(String voters, Path directory) throws IOException {
        String page = Files.readString(Path.of("../docs/operate/scale-out.md"));
        int start = page.indexOf('\n', page.indexOf("```properties"));
        Properties settings = new Properties();
        settings.load(new StringReader(page.substring(start, page.indexOf("```", start))));
        return start(settings, voters, directory);
    }

    private Zab start(Properties settings, String peers, Path directory) {
        settings.setProperty("zab.peers", peers);
        settings.setProperty(
                "zab.tls.shared-key", directory.resolveSibling("zab.key").toString());
        Zab zab = Zab.start(settings);
        nodes.add(zab);
        return zab;
    }

    private static Members grow(Zab zab) throws Exception {
        VoterChange grow = VoterChange.create().add(2, 3).settingsUpdated();
        Members members = zab.node().admin().change(grow, Duration.ofMinutes(5)).get();
        return members;
    }

    private static Members replace(Zab zab) throws Exception {
        VoterChange replace = VoterChange.create().add(4).remove(1);
        Members members =
                zab.node().admin().change(replace, Duration.ofMinutes(5)).get();
        return members;
    }
}
