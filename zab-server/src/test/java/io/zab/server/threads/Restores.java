package io.zab.server.threads;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.Zxid;
import io.zab.recipes.Coordination;
import io.zab.storage.DiskFile;
import io.zab.testkit.internal.disk.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Takes backups, and replaces the cluster with one that is restored from a backup or a salvaged directory. */
final class Restores {
    private final OperatedRun run;
    private final Resizes resizes;
    private final Path prefix;
    private int files;

    /** Ahead of the clock, so that a restore does not wait for it. */
    private long epochAbove = 200_000_000;

    Restores(OperatedRun run, Resizes resizes, Path prefix) {
        this.run = run;
        this.resizes = resizes;
        this.prefix = prefix;
    }

    Path newPath() {
        return Path.of(prefix + "-" + ++files);
    }

    Path backUp(int id) {
        long acknowledged = run.workload.acknowledgedBalance();
        AtomicReference<Path> file = new AtomicReference<>();
        run.retry("BackupCompletes", deadline -> {
            file.set(newPath());
            return run.node(id).admin().backup(file.get(), deadline);
        });
        checkAccount(file.get(), acknowledged);
        return file.get();
    }

    private void checkAccount(Path source, long acknowledged) {
        Account account = new Account(false);
        Backups.load(source, Mount.of(1, Account.NAME, run.deployment.release.version(), Codec.longs(), account));
        run.order.check(
                !account.state().wrong() && account.state().balance() >= acknowledged,
                "BackupIsCorrect",
                "%s holds %s after %d deposits were acknowledged",
                source,
                account.state(),
                acknowledged);
    }

    /** The callers pause first, so the restore must lose none of their writes. */
    void restore(int id, boolean salvaged, SplittableRandom choices) {
        Deployment deployment = run.deployment;
        run.supervise("EveryFutureEnds", run.workload::hasAnsweredAll);
        run.serve();
        Path backup = backUp(id);
        List<Integer> nodes = List.copyOf(run.incarnations.descendingKeySet());
        boolean keepsName = choices.nextBoolean();
        // Under the same name, the stateless observer must notice the restore by itself.
        List<Integer> stopped = nodes.stream()
                .filter(other -> !keepsName || other != Deployment.STATELESS)
                .toList();
        stopped.forEach(run::stop);
        run.incarnations.values().forEach(Incarnation::loseCluster);
        try {
            Path file = salvaged ? salvage(choices) : backup;
            Path directory = newPath();
            deployment.cluster = keepsName ? deployment.cluster : run.cluster + "-restored" + files;
            epochAbove += 100_000;
            Backups.restore(file, directory, deployment.cluster, id, Backups.verify(file), epochAbove);
            deployment.disks.clear();
            deployment.disks.put(id, toDisk(directory, choices));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        run.supervise("LeasesEnd", run.services::holdNothing);
        deployment.voters.forEach(run::restart);
        if (!deployment.followsPeers) {
            resizes.request(
                    id, deployment.voters.stream().filter(other -> other != id).toList(), List.of());
        }
        resizes.awaitVoters();
        stopped.stream().filter(other -> other >= Deployment.OBSERVER).forEach(run::restart);
        nodes.forEach(other -> run.awaitReady("ObserverRejoins", other));
        run.supervise("ClientsStop", run.services::haveNoticedRestore);
        run.services.restart();
    }

    /** Salvages the voter with the highest zxid, with or without the application's code. A database needs the code. */
    private Path salvage(SplittableRandom choices) throws IOException {
        TreeMap<Zxid, Path> directories = new TreeMap<>();
        for (int id : run.deployment.voters) {
            Path directory = toDirectory(run.deployment.disks.get(id));
            directories.put(Backups.planSalvage(directory).zxid(), directory);
        }
        Path survivor = directories.lastEntry().getValue();
        checkAccount(survivor, run.workload.acknowledgedBalance());
        Path file = newPath();
        if (choices.nextBoolean() && !run.deployment.hasDatabases) {
            Backups.salvageUpTo(survivor, Backups.planSalvage(survivor, directories.lastKey()), file);
        } else {
            List<Mount<?, ?, ?>> mounts = new ArrayList<>(run.deployment.release.newOtherMounts());
            mounts.add(run.deployment.release.newAccount());
            mounts.add(Coordination.create().mount());
            RecordingMachine ledger = new RecordingMachine(run.order, choices);
            var database =
                    new RecordingDatabase(ledger, run.order, new SharedDisk(new SimDisk("salvage", choices)), choices);
            Backups.salvage(survivor, run.deployment.hasDatabases ? database : ledger, mounts, file);
        }
        return file;
    }

    private Path toDirectory(SimDisk disk) throws IOException {
        Path directory = newPath();
        Files.createDirectories(directory.resolve("snapshots"));
        for (String name : disk.files()) {
            try (DiskFile file = disk.open(name, false)) {
                ByteBuffer bytes = ByteBuffer.allocate(disk.size(name));
                file.read(0, bytes);
                Files.createDirectories(directory.resolve(name).getParent());
                Files.write(directory.resolve(name), bytes.array());
            }
        }
        if (run.deployment.hasDatabases) {
            Path state = Deployment.stateFolder(disk);
            try (Stream<Path> entries = Files.walk(state)) {
                // Closing a copied lock file would release this process's lock.
                for (Path entry : entries.filter(each -> !each.endsWith("LOCK")).toList()) {
                    Files.copy(entry, directory.resolve("state").resolve(state.relativize(entry)));
                }
            }
        }
        return directory;
    }

    private static SimDisk toDisk(Path directory, SplittableRandom choices) throws IOException {
        SimDisk disk = new SimDisk("restored", choices.split());
        copyFolder(directory, "", disk);
        return disk;
    }

    private static void copyFolder(Path directory, String folder, SimDisk disk) throws IOException {
        disk.createFolder(folder);
        try (var entries = Files.newDirectoryStream(directory.resolve(folder))) {
            for (Path entry : entries) {
                String name = (folder.isEmpty() ? "" : folder + "/") + entry.getFileName();
                if (Files.isDirectory(entry)) {
                    copyFolder(directory, name, disk);
                } else {
                    try (DiskFile file = disk.open(name, true)) {
                        file.write(0, ByteBuffer.wrap(Files.readAllBytes(entry)));
                        file.sync();
                    }
                }
            }
        }
        disk.syncDirectory(folder);
    }
}
