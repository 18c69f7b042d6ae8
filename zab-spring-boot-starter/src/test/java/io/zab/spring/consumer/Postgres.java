package io.zab.spring.consumer;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.zab.testkit.transport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/** A server from Debian's PostgreSQL package, with a temporary directory and a free port. */
final class Postgres implements AutoCloseable {
    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
    /** PostgreSQL refuses to run as root. */
    private static final boolean ROOT = System.getProperty("user.name").equals("root");

    private final int port = FreePorts.addresses(1).values().iterator().next().port();
    private final Path programs;
    private final Path directory;

    Postgres() throws Exception {
        List<Path> versions = Files.exists(VERSIONS) ? ConsumerProject.list(VERSIONS) : List.of();
        programs = versions.stream()
                .map(version -> version.resolve("bin"))
                .filter(bin -> Files.exists(bin.resolve("initdb")))
                .max(Comparator.naturalOrder())
                .orElse(null);
        assumeTrue(programs != null, "Install Debian's package postgresql");
        directory = Files.createTempDirectory("zab-postgres");
        if (ROOT) {
            Files.setOwner(
                    directory,
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("postgres"));
        }
        run("initdb", "--pgdata=data", "--username=shop", "--auth=trust", "--no-sync", "--no-locale");
        run("pg_ctl", "start", "--pgdata=data", "--log=server.log", "--options=-h 127.0.0.1 -k '' -p " + port);
    }

    String url() {
        return "postgresql://127.0.0.1:" + port + "/postgres?user=shop";
    }

    List<String> query(String sql) throws Exception {
        return run("psql", "-XAt", "--dbname=" + url(), "--command=" + sql)
                .lines()
                .toList();
    }

    private String run(String program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(
                ROOT ? List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups") : List.of());
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        try (ChildProcess process = new ChildProcess(directory, command)) {
            return process.awaitExit(0);
        }
    }

    @Override
    public void close() throws Exception {
        run("pg_ctl", "stop", "--pgdata=data", "--mode=immediate");
        FileSystemUtils.deleteRecursively(directory);
    }
}
