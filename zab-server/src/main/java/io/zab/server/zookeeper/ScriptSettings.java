package io.zab.server.zookeeper;

import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.zookeeper.Settings.Setting;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/**
 * Reads zoo.cfg for {@code zkServer.sh} with the server's parser. It reads only what the script's command needs, so that
 * a mistake elsewhere in the file cannot prevent a stop.
 */
final class ScriptSettings {
    private ScriptSettings() {}

    /** Takes the script's command and the file, and prints lines of a name, a space and a value. */
    public static void main(String[] args) {
        try {
            print(args[0], Path.of(args[1]));
        } catch (CommandFailed e) {
            System.err.println(e.getMessage());
            System.exit(ExitStatus.MISUSED);
        }
    }

    private static void print(String command, Path file) {
        // The server logs the warnings.
        List<String> warnings = new ArrayList<>();
        Settings settings = new Settings(Settings.load("the configuration", file, warnings), new Properties());
        Setting key = ZooConfig.dataDirKey(settings);
        List<Path> readings = DataFolders.readings(key);
        readings.forEach(folder -> System.out.println("reading " + folder.toAbsolutePath()));
        Path dataDir = command.equals("stop") ? readings.getFirst() : DataFolders.choose(key, warnings);
        System.out.println("data " + dataDir.toAbsolutePath());
        if (command.equals("status")) {
            printAddress(settings, dataDir, file.toAbsolutePath().resolveSibling(""));
        }
    }

    private static void printAddress(Settings settings, Path dataDir, Path configDir) {
        ServerLine listed = null;
        try {
            listed = Ensemble.read(settings, dataDir, configDir, new ArrayList<>())
                    .entry();
        } catch (CommandFailed e) {
            // A monitor's user may be unable to read myid, and clientPort is usually enough.
            System.err.println(e.getMessage());
        }
        InetSocketAddress plain = ZooConfig.clientAddress(settings, listed);
        InetSocketAddress address = plain != null ? plain : ZooConfig.secureAddress(settings, listed);
        if (address != null) {
            String host = ServerLine.isWildcard(address.getHostString()) ? "localhost" : address.getHostString();
            System.out.println("address " + host + " " + address.getPort() + " " + (plain == null));
        }
    }
}
