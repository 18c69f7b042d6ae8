package io.zab.server.zookeeper;

import io.zab.server.program.CommandFailed;
import io.zab.server.program.Terminal;
import io.zab.server.zookeeper.Settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Chooses among the readings of {@code dataDir} or {@code dataLogDir}. ZooKeeper takes quotes and comments for a part of
 * the path, and zab does not. Scripts create either folder, so only a node's files may decide.
 */
final class DataFolders {
    private DataFolders() {}

    /** Returns the distinct folders that the value can mean. The first is the one for a new node. */
    static List<Path> readings(Setting setting) {
        List<Path> folders = new ArrayList<>();
        try {
            folders.add(setting.plainPath());
        } catch (CommandFailed e) {
            if (setting.literalPaths().stream().noneMatch(folder -> holdsData(setting, folder))) {
                throw e;
            }
        }
        for (Path literal : setting.literalPaths()) {
            if (folders.stream().noneMatch(folder -> isSame(folder, literal))) {
                folders.add(literal);
            }
        }
        return folders;
    }

    static Path choose(Setting setting, List<String> warnings) {
        List<Path> folders = readings(setting);
        if (folders.size() == 1) {
            if (setting.literalPaths().isEmpty()
                    && !setting.value().equals(TextFiles.clean(setting.raw()).strip())) {
                warnings.add(
                        setting.name() + " has quotes or a comment, which ZooKeeper would take for a part of the path;"
                                + " using " + show(folders.getFirst()) + ". Write only the path");
            }
            return folders.getFirst();
        }
        List<Path> used =
                folders.stream().filter(folder -> holdsData(setting, folder)).toList();
        if (used.size() > 1) {
            throw ZooConfig.invalid(ambiguity(setting, used) + ", and each holds a node's data."
                    + " Move the unwanted folder away. zookeeper export-back shows the size of zab's tree in a folder");
        }
        Path chosen = used.isEmpty()
                ? folders.stream()
                        .filter(folder -> Files.exists(folder.resolve("myid")))
                        .findFirst()
                        .orElse(folders.getFirst())
                : used.getFirst();
        warnings.add(ambiguity(setting, folders) + "; using " + show(chosen));
        return chosen;
    }

    private static boolean holdsData(Setting setting, Path folder) {
        try {
            return OldData.holdsData(folder);
        } catch (IOException e) {
            throw setting.invalid(
                    "cannot look for data in " + show(folder) + ": " + TextFiles.reason(e) + ". Check its permissions");
        }
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException _) {
            return false;
        }
    }

    private static String ambiguity(Setting setting, List<Path> folders) {
        return setting.name() + " can mean "
                + folders.stream().map(DataFolders::show).collect(Collectors.joining(" or "));
    }

    /** Uses brackets, because the name may contain quotes. */
    private static String show(Path folder) {
        return "[" + Terminal.escape(folder.toAbsolutePath()) + "]";
    }
}
