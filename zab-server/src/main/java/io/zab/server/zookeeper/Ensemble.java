package io.zab.server.zookeeper;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.server.program.Terminal;
import io.zab.server.zookeeper.Settings.Setting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This server's place among the {@code server.N} entries.
 *
 * @param nodeId zab's id for this server
 * @param myid the N of its entry, or 1 if it is standalone
 * @param observers how many entries are observers
 * @param standalone whether it has no peers, and so opens no port for them
 * @param bindHost where it listens for peers, if not at its own entry
 * @param entry its {@code server.N}, or null
 */
record Ensemble(
        int nodeId,
        long myid,
        List<PeerAddress> voters,
        boolean observer,
        int observers,
        boolean standalone,
        @Nullable String bindHost,
        @Nullable ServerLine entry) {
    static final String SERVER = "server\\.[0-9]{1,18}";

    /** Reads the entries and {@code myid}. A relative dynamic file may also be in {@code configDir}. */
    static Ensemble read(Settings settings, Path dataDir, Path configDir, List<String> warnings) {
        addDynamicFile(settings, configDir, warnings);
        List<ServerLine> servers =
                settings.matching(SERVER).stream().map(ServerLine::parse).toList();
        checkIds(servers, warnings);
        boolean standalone = settings.flag("standaloneEnabled", true) && servers.size() <= 1;
        boolean allInterfaces = settings.flag("quorumListenOnAllIPs", false);
        Boolean peerTypeObserver = isPeerTypeObserver(settings);
        if (servers.isEmpty()) {
            if (!standalone || Boolean.TRUE.equals(peerTypeObserver)) {
                throw ZooConfig.invalid((standalone ? "peerType is observer" : "standaloneEnabled is false")
                        + ", but there is no server.N. List the servers, or remove that key");
            }
            return alone("standalone", 1, null);
        }
        if (standalone && !servers.getFirst().observer()) {
            ServerLine only = servers.getFirst();
            return alone(only.address().host(), only.address().port(), only);
        }
        Path myidFile = dataDir.resolve("myid");
        Long myid = readMyid(myidFile);
        if (myid == null) {
            throw ZooConfig.invalid(myidFile + " does not exist. Write the N of this server's server.N into it");
        }
        ServerLine own = find(servers, myid, myidFile);
        if (peerTypeObserver != null && peerTypeObserver != own.observer()) {
            warnings.add("peerType differs from the role in server." + own.serverId() + ", which is used");
        }
        List<PeerAddress> voters = servers.stream()
                .filter(server -> !server.observer())
                .map(ServerLine::address)
                .toList();
        if (voters.isEmpty()) {
            throw ZooConfig.invalid("Every server.N is an observer. List the participants too");
        }
        String host = own.address().host();
        String bindHost = ServerLine.isWildcard(host) ? host : allInterfaces ? ServerLine.ALL_INTERFACES : null;
        return new Ensemble(
                own.address().peer().value(),
                myid,
                voters,
                own.observer(),
                servers.size() - voters.size(),
                false,
                bindHost,
                own);
    }

    /**
     * A standalone server is always node 1. If several of them are later listed as an ensemble, only server.1 accepts its
     * directory. With their own ids, each would remain the only voter of its own tree.
     */
    private static Ensemble alone(String host, int port, @Nullable ServerLine entry) {
        return new Ensemble(1, 1, List.of(new PeerAddress(new PeerId(1), host, port)), false, 0, true, null, entry);
    }

    private static void addDynamicFile(Settings settings, Path configDir, List<String> warnings) {
        Setting dynamic = settings.get("dynamicConfigFile");
        if (dynamic == null) {
            return;
        }
        if (!settings.matching(SERVER).isEmpty()) {
            throw dynamic.invalid("it cannot be combined with server.N. Keep the servers in one of the two files");
        }
        Path file = Files.exists(dynamic.path()) ? dynamic.path() : configDir.resolve(dynamic.path());
        Properties entries = Settings.load("dynamicConfigFile", file, warnings);
        entries.remove("version");
        settings.add(entries);
        // Each server of an ensemble would otherwise run alone, and grant the same locks.
        if (settings.matching(SERVER).isEmpty()) {
            throw dynamic.invalid("that file has no server.N. List the servers in it");
        }
    }

    private static void checkIds(List<ServerLine> servers, List<String> warnings) {
        Map<PeerId, ServerLine> byId = new HashMap<>();
        for (ServerLine server : servers) {
            PeerId id = server.address().peer();
            ServerLine other = byId.put(id, server);
            if (other != null) {
                throw ZooConfig.invalid(
                        "server." + other.serverId() + " and server." + server.serverId() + " would both be zab's node "
                                + id + ". Give one of them another id from 1 to 255, also in its myid");
            }
            if (id.value() != server.serverId()) {
                warnings.add("server." + server.serverId() + " is node " + id
                        + " in zab's status and commands, whose ids are 1 to " + PeerId.MAX);
            }
            if (server.multiple()) {
                warnings.add("server." + server.serverId() + " has several addresses; only "
                        + server.address().hostAndPort() + " is used");
            }
        }
    }

    private static @Nullable Boolean isPeerTypeObserver(Settings settings) {
        Setting type = settings.nonEmpty("peerType");
        if (type != null && !type.value().matches("(?i)observer|participant")) {
            throw type.invalid("use participant or observer");
        }
        return type == null ? null : type.value().equalsIgnoreCase("observer");
    }

    private static @Nullable Long readMyid(Path file) {
        if (!Files.exists(file)) {
            return null;
        }
        String text = TextFiles.read("the server id in", file)
                .lines()
                .map(line -> new Setting("myid", "myid", line).value())
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"));
        return new Setting("myid", "The id in " + file, text).number(0, Long.MAX_VALUE);
    }

    private static ServerLine find(List<ServerLine> servers, long myid, Path file) {
        return servers.stream()
                .filter(server -> server.serverId() == myid)
                .findFirst()
                .orElseThrow(
                        () -> ZooConfig.invalid(Terminal.escape(file) + " holds " + myid + ", but there is no server."
                                + myid + ". Add that entry, or use one of the ids "
                                + servers.stream().map(ServerLine::serverId).toList()));
    }
}
