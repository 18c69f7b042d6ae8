package io.zab.benchmarks.volume;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The modelled machines of one cluster: a volume for each voter's process, and the network between them. They begin without limits. */
final class Machines implements AutoCloseable {
    private final NativeModel model;
    private final Path root;
    private final List<String> ports;
    private final List<ControlFile> volumes = new ArrayList<>();
    private final ControlFile network;
    private final Process relay;

    /**
     * Starts the network.
     *
     * @param directory what a process syncs below this directory is charged to that process's volume
     * @param ports the port at which the others reach each voter, from {@link Loopback#freePorts}
     */
    Machines(NativeModel model, Path directory, List<Integer> ports) throws Exception {
        this.model = model;
        this.ports = ports.stream().map(String::valueOf).toList();
        root = Files.createDirectories(directory).toRealPath();
        for (int voter = 0; voter < ports.size(); voter++) {
            volumes.add(new ControlFile(root.resolve("volume-" + voter + ".control")));
        }
        network = new ControlFile(root.resolve("network.control"));
        List<String> command =
                new ArrayList<>(List.of(model.relay().toString(), network.path().toString()));
        command.addAll(this.ports);
        relay = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (Waits.get(Waits.inThread("relay-output", relay.getInputStream()::readAllBytes)).length == 0) {
            throw new IOException("The relay for the ports " + ports + " has ended. See its error output");
        }
    }

    /** Returns the words before a command that run it on a voter's machine. */
    List<String> launcher(int voter) {
        return List.of(
                "env",
                "LD_PRELOAD=" + model.library(),
                "MODEL_ROOT=" + root,
                "MODEL_CONTROL=" + volumes.get(voter).path(),
                "MODEL_PORTS=," + String.join(",", ports) + ",");
    }

    /** Changes the speed of the running machines. */
    void use(Hardware hardware) {
        network.use(hardware);
        volumes.forEach(volume -> volume.use(hardware));
    }

    /** Returns each volume's charges since the last call. */
    List<ControlFile.Charges> takeCharges() {
        return volumes.stream().map(ControlFile::takeCharges).toList();
    }

    @Override
    public void close() {
        relay.destroyForcibly()
                .onExit()
                .orTimeout(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
